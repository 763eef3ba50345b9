name: small-raft
stepped:
  module: ./raft.ts
  operations: [read, write, cas, delete, add, append]
electionTimeoutMs: 1000 # ten ticks
options: { batch: 64 }
hunt:
  options: { batch: [2, 64] }
events:
  # Some safe designs violate these rules, but this one must not.
  confirmedRules: [election-quorum, up-to-date-vote, commit-quorum, commit-own-term]
  messages:
    requestVote: { type: RequestVote, term: term, lastIndex: lastIndex, lastTerm: lastTerm }
    vote: { type: Vote, when: { granted: true }, term: term }
    appendEntries:
      type: Append
      term: term
      prevIndex: prevIndex
      prevTerm: prevTerm
      commit: commit
      entries: entries
      entryTerm: term
    appended: { type: Appended, when: { success: true }, term: term, index: index }
    rejected: { type: Appended, when: { success: false }, term: term }
