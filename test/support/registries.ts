/**
 * A worker runs many files in one process. After each file, this root hook unregisters its custom
 * faults, workloads and systems.
 */

export const mochaHooks = {
  async afterAll(): Promise<void> {
    // Without workers this hook runs only before the exit, and its imports take a second.
    if (process.env['MOCHA_WORKER_ID'] === undefined) return;
    // Imported here, because mocha's main process loads this file too.
    const { faults, removeFault } = await import('#nemesis/index');
    const { workloads, removeWorkload } = await import('#workloads/index');
    const { systems } = await import('#src/systems/index');
    for (const kind of faults.keys()) removeFault(kind);
    for (const name of workloads.keys()) removeWorkload(name);
    for (const [name, { file }] of systems) {
      if (file !== undefined) (systems as Map<string, unknown>).delete(name);
    }
  },
};
