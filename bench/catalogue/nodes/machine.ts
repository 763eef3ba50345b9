/**
 * A key-value state machine. Unlike the glue's, it does not hide a request that is applied twice.
 */

import type { Request } from 'dissent/node';

export class Machine {
  values = new Map<string, string>();

  snapshot(): string {
    return JSON.stringify([...this.values]);
  }

  restore(state: string): void {
    this.values = new Map(JSON.parse(state));
  }

  execute({ f, key = '', value = '', from }: Request): unknown {
    const { values } = this;
    const old = values.get(key);
    if (f === 'write' || (f === 'cas' && old === from)) values.set(key, value);
    if (f === 'delete') values.delete(key);
    if (f === 'add') values.set(key, String(BigInt(old ?? 0) + BigInt(value)));
    if (f === 'append')
      values.set(key, !old || old === '[]' ? `[${value}]` : `${old.slice(0, -1)},${value}]`);
    if (f === 'cas') return old === from;
    return f === 'write' ? null : (values.get(key) ?? null);
  }
}
