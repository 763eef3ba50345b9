/** Recognizes the error of a follower whose adapter does not declare it as a refusal. */

const notLeader = /^421\b|(?:not|wrong|forward).{0,9}(?:leader|primary|master)|read.?only.replica/i;

export const isNotLeaderError = (error: string): boolean => notLeader.test(error);
