events:
  messages:
    requestVote: { type: MsgRequestVote, term: message.term }
    vote: { type: MsgRequestVoteResponse, when: { message.reject: false }, term: message.term }
    appendEntries:
      - type: MsgAppend
        term: message.term
        prevIndex: message.index
        prevTerm: message.log_term
        commit: message.commit
        entries: message.entries
        entryTerm: term
        entryValue: data
      - { type: MsgHeartbeat, term: message.term, commit: message.commit }
    appended: { type: MsgAppendResponse, when: { message.reject: false }, term: message.term }
