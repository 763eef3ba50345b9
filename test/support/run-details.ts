import * as fc from 'fast-check';

/** Runs a property that may fail, and returns the outcome where `fc.assert` would reject. */
export async function runDetailsOf<Ts>(
  property: fc.Property<Ts>,
  parameters: Omit<fc.Parameters<Ts>, 'plugins'>,
): Promise<fc.RunDetails<Ts>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Ts>>();
  await fc.assert(property, {
    ...parameters,
    // The default plugin is the reporter, which throws.
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete: resolve })],
  });
  return promise;
}
