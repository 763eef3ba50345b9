/**
 * Generates the tables of `docs/formats.md` from the doc comments of each document's type. A field
 * that the manual names is promised to users, so the fields are listed here, and a new one promises
 * nothing until it is added.
 */

import { code, linked, onPage, table } from './markdown.ts';
import { commentOf, propertiesOf, propertyAt } from './project.ts';

type Document = readonly [file: string, type: string, promised: string];

const documentsByHeading: Readonly<Record<string, Document>> = {
  '`test.json`': [
    'src/system-kind/spec.ts',
    'TestSpec',
    `firstNode systemFile workloadFile faultFiles schedule env halfOpen sentinel
    startCrash startSeed independentDraws independentFaults operations episode inferred`,
  ],
  '`results.json`, and `test`, `analyze`, `replay` with `--json`': [
    'reports/run/results.ts',
    'Results',
    `valid exitCode reasons failure failures evidence traits systemVersion subject client
    clientErrors counts refused claims checkers latency latencyCorrected latencyByRegion
    availability load faults nodeCpu resources harness coverage leader cost traceHash`,
  ],
  'A hunt': [
    'src/batch/formats/hunt-result.ts',
    'HuntResult',
    `seed shard asked seconds programDigest runs idle undecided harnessErrors harnessFailure leads
    omittedFaults coverage neverReached crashPoints protocol source explored fallbacks claims tested
    outcomes seeds signatures corpusTests failures failures.seed failures.signatures failures.by
    failures.invariant failures.explanation failures.headline failures.evidence failures.liveness
    failures.stallSites failures.repro failures.page failures.trouble failures.unshrunk`,
  ],
  'A comparison': [
    'src/batch/compare/comparison.ts',
    'Comparison',
    `rounds time network toxiproxy firings report verdicts invalid differences stopping unequalMix
    unequalWork unequalDurability unknownLeader harnessLimited saturated dependsOn harnessFailure
    outageThreshold timeline table table.values table.missing table.smallest table.isSeparate`,
  ],
  'A repro': [
    'src/batch/hunt/repro/repro.ts',
    'Repro',
    'kind spec failure traceHash again build host unshrunk calibration operations origin projectPaths',
  ],
};

export function formatTable(heading: string): string {
  const document = documentsByHeading[heading];
  if (document === undefined) throw new Error(`no document has the heading ${heading}`);
  const [file, type, promised] = document;
  const properties = propertiesOf(file, type);
  const rows = promised.split(/\s+/).map((path) => {
    const property = propertyAt(properties, path);
    const comment = property && commentOf(property);
    if (!comment) throw new Error(`${type}.${path} in ${file} is promised, but has no doc comment`);
    return [code(path.replaceAll('.', '[].')), onPage('formats.md', linked(comment))];
  });
  return table(['Field', 'Content'], rows);
}
