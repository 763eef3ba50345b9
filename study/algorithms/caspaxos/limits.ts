/** Fixed internal limits. */

/** The size of a register's LRU cache of responses, which has one entry per session. */
export const answersMax = 128;

/** A session id modulo this number identifies the node that opened it. */
export const nodesMax = 64;
