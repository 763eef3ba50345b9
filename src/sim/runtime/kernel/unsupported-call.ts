/** A system call that failed only because the simulator lacks it, or this variant of it. */

import { constants } from 'node:os';

/** The errors of a kernel that lacks a feature, as glibc and Go word them. */
const errorTexts = {
  EAFNOSUPPORT: 'address family not supported',
  EINVAL: 'invalid argument',
  ENODEV: 'no such device',
  ENOEXEC: 'exec format error',
  ENOPROTOOPT: 'protocol not available',
  ENOSYS: 'function not implemented',
  ENOTTY: 'inappropriate ioctl',
  EOPNOTSUPP: 'operation not supported',
  EPERM: 'operation not permitted',
  EPROTONOSUPPORT: 'protocol not supported',
} as const;

export type UnsupportedCode = keyof typeof errorTexts;

export const unsupportedCodes = Object.keys(errorTexts) as readonly UnsupportedCode[];

export interface UnsupportedCall {
  readonly node: string;
  /** As in `setsockopt with the option SO_MARK`. */
  readonly call: string;
  readonly code: UnsupportedCode;
}

/** Whether a program's message contains the call's error: its text, name or number. */
export function quotesError(message: string, { code }: UnsupportedCall): boolean {
  const number = `(?:errno|os error)\\W{0,3}${constants.errno[code]}`;
  return new RegExp(`\\b(?:${errorTexts[code]}|${code}|${number})\\b`, 'i').test(message);
}

export function describeNeed(calls: readonly UnsupportedCall[]): string {
  const nodes = new Set(calls.map(({ node }) => node));
  const names = new Set(calls.map(({ call, code }) => `${call} (${code})`));
  return `${[...nodes].join(', ')} may need the system call ${[...names].join(' or ')}, which cannot be simulated`;
}
