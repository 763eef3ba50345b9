/** Machine code made of clock.c by build.ts; not to be edited. */

export const blob = {
  compiler: 'x86_64-conda-linux-gnu-gcc (conda-forge gcc 16.2.0-7) 16.2.0',
  /** Offsets, in bytes: what takes the place of each function of the vDSO. */
  entries: {
    clock_gettime: 234,
    gettimeofday: 353,
    time: 433,
  },
  /** Offset of the state, which is at the end. */
  state: 480,
  code: Buffer.from(
    [
      'g+cBSInQSI0N0wEAAIn2SI0UP0gB8kjB4gVIAcpIK0IISIXAeQZIi1IY6wRIi1IgSPfqSAH/SAH3SMHnBUgPrNAgSA',
      'NEORDDSIPsGEGJ+UGJ8rjkAAAASInmSInXDwVMaQQkAMqaO0wDRCQIQQ+2+USJ1kyJwuiF////SIPEGEwpwMNTSInT',
      'SIP+B38jSIX2eFO4AQAAAInxSNPgqJB1L6hCdRyoIXQ9QA+2/zH26xlIg/4LdS9AD7b/MdIx9usdQA+2/74BAAAAW+',
      'kx////QA+2/7oBAAAAvgEAAADoZv///0gBw0iJ2FvDQVVBVFVIY+9TSInzUUSKLeIAAAC45AAAAEiJ70iJ3g8FSIXA',
      'dUlIaRMAypo7QQ+2/UgDUwhIie7oXP///0Q4LbIAAAB1x7kAypo7SJlI9/lIhdJIjUj/SA9JyEiNggDKmjtID0nCSI',
      'kLSIlDCDHAWltdQVxBXcNTSIn7SIPsEEiF9nQOuGAAAAAx/w8FSIXAdS9Ihdt1BDHA6yZIieYx/+hb////SIsEJLno',
      'AwAASIkDSItEJAhImUj3+UiJQwjr1kiDxBBbw1NIifu/BQAAAEiD7BBIieboJP///0iLBCRIhdt0A0iJA0iDxBBbww',
      '8fhAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA',
      'AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA',
      'AAAAAAAAAAAA==',
    ].join(''),
    'base64',
  ),
} as const;
