/** The YAML adapter of a Maelstrom node. */

import { z } from 'zod';
import { allowed, fieldsOf } from '#packages/core/shape';
import { systemData } from '../problems.ts';
import type { Command } from './schema.ts';
import { nodeAdapterFields, type SteppedAdapter } from './stepped.ts';

export interface MaelstromAdapter
  extends Omit<SteppedAdapter, 'stepped' | 'workloads' | 'maxValueSize'> {
  readonly maelstrom: {
    readonly command: Command;
    readonly workload?: string;
    readonly durable?: boolean;
  };
}

// A node has one workload, whose values are integers.
const { workloads: _, maxValueSize: _size, ...sharedFields } = nodeAdapterFields;

export const maelstromSchema = fieldsOf(
  {
    ...sharedFields,
    maelstrom: fieldsOf(
      {
        command: systemData.decoder,
        workload: allowed(z.string(), "the name of one of Maelstrom's workloads"),
        durable: allowed(z.boolean(), 'true or false'),
      },
      ['command'],
    ),
  },
  ['name', 'maelstrom'],
);
