name: js-raft
maelstrom:
  command: node raft.js
  workload: lin-kv
  durable: true
tolerates: minority
electionTimeoutMs: 300
events:
  leader: '^leader in term (?<term>\d+)'
  follower: '^follower '
  messages:
    requestVote: { type: request_vote, term: term, lastIndex: lastLogIndex, lastTerm: lastLogTerm }
    vote: { type: vote, when: { granted: true }, term: term }
    appendEntries:
      type: append_entries
      term: term
      prevIndex: prevLogIndex
      prevTerm: prevLogTerm
      commit: leaderCommit
      entries: entries
      entryTerm: term
      entryValue: command?
    appended: { type: append_response, when: { success: true }, term: term, index: matchIndex }
