/** Runs tests concurrently if they mostly wait for processes or timers. */

/** More would cause spurious elections on a loaded machine. */
const defaultConcurrency = 3;

type Test = () => Promise<void>;

/**
 * Returns a replacement for mocha's `it`. The first test to run starts the others too, and each is
 * reported separately.
 */
export function sideBySide(
  concurrency: number = defaultConcurrency,
): (title: string, test: Test) => void {
  const tests: Test[] = [];
  let outcomes: readonly Promise<void>[] | undefined;
  return (title, test) => {
    const index = tests.push(test) - 1;
    it(title, () => {
      outcomes ??= begin(tests, concurrency);
      return outcomes[index];
    });
  };
}

function begin(tests: readonly Test[], concurrency: number): readonly Promise<void>[] {
  const outcomes: Promise<void>[] = [];
  const settled: Promise<void>[] = [];
  for (const [index, test] of tests.entries()) {
    const outcome = Promise.resolve(settled[index - concurrency]).then(test);
    outcomes.push(outcome);
    settled.push(outcome.catch(() => undefined));
  }
  return outcomes;
}
