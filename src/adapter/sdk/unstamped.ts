/** The digests of the glue from before copies had stamps. */

export const unstampedDigests: ReadonlySet<string> = new Set([
  // 0.8.0
  'e5954dca9fbe647c', // dissent.go
  '36fbe76435bdb8c1', // dissent.py
  '325328d7fbb03e53', // dissent.rs
  'edc0ca88983e7461', // dissent.ts
  // 0.9.0
  'abf746988db3cb6b', // dissent.go
  'b98db189955a86d6', // dissent_async.go
  'd15997b02e61eb19', // dissent_lab.go
  '9ffa7a396abce880', // dissent.py
  '0159eab865b7dfae', // dissent_async.py
  'd692d80ca3486502', // dissent.rs
  'aadbe836e1b1fdcf', // dissent_calls.rs
  '2566d49156a53e03', // dissent_libc.rs
  '4e73bf2cbda08748', // dissent_threads.rs
  'b7721d03509f7929', // dissent_tokio.rs
  '8e9e7860d16c549a', // dissent-async.ts
  '8939c8503de50991', // dissent-async.mts
  '4e7e8c616f76474d', // dissent-runtime.ts
  'f84ca19c13fa57cf', // dissent-runtime.mts
  '3cf7a4e3ba509580', // dissent.ts
  // Development versions after 0.9.0
  '82742aeb5e13ad85', // dissent_async.py
  '3910ad9d6d0bf4ad', // dissent.rs
]);
