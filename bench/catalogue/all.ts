/** The catalogue of bugs that guards the hunt generator. Importing it builds and writes nothing. */

import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Bug, Project, Variant } from './bug.ts';
import { asyncGoBugs } from './bugs/async-go.ts';
import { chunkedRaftBugs } from './bugs/chunked-raft.ts';
import { serverMutants, steppedMutants } from './bugs/mutants.ts';
import { operationBugs } from './bugs/operations.ts';
import { paxosBugs } from './bugs/paxos.ts';
import { plantedServerBugs } from './bugs/planted-servers.ts';
import { replicaBugs } from './bugs/replica.ts';
import { serviceBugs } from './bugs/service.ts';
import { singleDecreeBugs } from './bugs/single-decree.ts';
import { smallRaftBugs } from './bugs/small-raft.ts';
import { situationBugs } from './bugs/small-raft-situations.ts';
import { storeBugs } from './bugs/stores.ts';
import { tinyraftBugs } from './bugs/tinyraft-bugs.ts';
import { tinyraftExtensionBugs } from './bugs/tinyraft-extensions.ts';
import { tinyraftFeatureBugs } from './bugs/tinyraft-features.ts';
import { tinyraftProtocolBugs } from './bugs/tinyraft-protocols.ts';
import { tinyraftRecoveryBugs } from './bugs/tinyraft-recovery.ts';
import { tinyraftRestoreBugs } from './bugs/tinyraft-restores.ts';
import { tinyraftRetryBugs } from './bugs/tinyraft-retries.ts';
import { heldOutBugs } from './held-out/bugs.ts';
import { heldOutServerBugs } from './held-out/servers.ts';

export const catalogue: readonly Bug[] = [
  ...smallRaftBugs,
  ...situationBugs,
  ...chunkedRaftBugs,
  ...operationBugs,
  ...serviceBugs,
  ...paxosBugs,
  ...singleDecreeBugs,
  ...asyncGoBugs,
  ...steppedMutants,
  ...heldOutBugs,
  ...replicaBugs,
  ...storeBugs,
  ...plantedServerBugs,
  ...serverMutants,
  ...tinyraftBugs,
  ...tinyraftExtensionBugs,
  ...tinyraftFeatureBugs,
  ...tinyraftProtocolBugs,
  ...tinyraftRecoveryBugs,
  ...tinyraftRetryBugs,
  ...tinyraftRestoreBugs,
  ...heldOutServerBugs,
];

export function bugNamed(name: string): Bug {
  const bug = catalogue.find((one) => one.name === name);
  if (bug === undefined) throw new RangeError(`unknown bug: ${name}; --list prints the names`);
  return bug;
}

/** Writes a project that is ready to hunt. Node caches modules, so give each its own folder. */
export function writeProject(name: string, folder: string, variant: Variant = 'bug'): Project {
  mkdirSync(folder, { recursive: true });
  return bugNamed(name).write(resolve(folder), variant);
}
