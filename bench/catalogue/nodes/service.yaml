name: raft-service
stepped:
  module: ./service.ts
  client: true
  operations: [read, write, cas, delete, add, append, transfer]
electionTimeoutMs: 1000
options: { batch: 64, snapshotEvery: 1000, chunks: 1 }
hunt:
  options: { batch: [2, 64], snapshotEvery: [5, 20, 1000], chunks: [1, 3] }
events:
  stateless: [Chunk, ChunkReply]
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
    installSnapshot: { type: InstallSnapshot, term: term, lastIndex: base.index, lastTerm: base.term }
