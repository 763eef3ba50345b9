# What the glue logs. `dissent adapter --save-mapping` adds `messages`, for the protocol rules.
events:
  # Remove these three, also from `optional`, if the algorithm has no leader.
  leader: '^event: leader in term (?<term>\d+)$'
  candidate: '^event: candidate '
  follower: '^event: follower '
  apply: '^event: applied (?<index>\d+) "(?<value>.*)"$'
  snapshot: '^event: installed snapshot (?<index>\d+)$'
  optional: [candidate, follower, apply]
logs: { ignore: '^event: applied ' }
