# What the glue logs. For the protocol rules, add the `messages` that `maelstrom test` proposes.
events:
  # Remove these three, also from `optional`, if the algorithm has no leader.
  leader: '^event: leader in term (?<term>\d+)$'
  candidate: '^event: candidate '
  follower: '^event: follower '
  apply: '^event: applied (?<index>\d+) "(?<value>.*)"$'
  snapshot: '^event: installed snapshot (?<index>\d+)$'
  optional: [candidate, follower, apply]
logs: { ignore: '^event: applied ' }
