import { join } from 'node:path';
import { expect, it } from 'vitest';
import { DATABASE_FILE, openConnection, openResultsDatabase } from '../../../history/store/results-database.ts';
import { runTrial } from '../../../trial/run.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { ordealInProcess } from '../in-process.ts';

/** So few operations that only some seeds find the bug. */
const SPEC = parseSpec({
  seed: 1,
  world: 'simulator',
  nodes: 3,
  clients: 3,
  faults: [],
  timeMs: 200,
  ratePerSecond: 20,
  bugs: ['ack-at-append'],
});

/** The first seed that fails although the one before it does not. */
async function failingSeed(): Promise<number> {
  const fails = async (seed: number) => (await simulateTrial({ ...SPEC, seed })).verdict.outcome === 'violation';
  for (let seed = 2; seed < 200; seed++) if ((await fails(seed)) && !(await fails(seed - 1))) return seed;
  throw new Error('all seeds end alike');
}

it('repro says when it needed another seed or more operations to find the failure again', async () => {
  const directory = scratchDirectory();
  const seed = await failingSeed();
  const store = openResultsDatabase(directory, 'write');
  const { id } = await runTrial({ ...SPEC, seed }, { store });
  store.close();
  /** Imitates a code change: the record comes from other code, and its spec now gives other events. */
  const repro = (change: Partial<CompleteSpec>, ...flags: string[]) => {
    const db = openConnection(join(directory, DATABASE_FILE), 'write');
    db.prepare("UPDATE trials SET spec = ?, provenance = '{}'").run(JSON.stringify({ ...SPEC, ...change }));
    db.close();
    return ordealInProcess(directory, 'repro', id, '--threads', '1', '--store', directory, ...flags);
  };
  expect((await repro({ seed })).out).toContain('VIOLATION  The same as before');
  expect(await repro({ seed: seed - 1 })).toMatchObject({
    code: 1,
    out: expect.stringContaining('VIOLATION  Still fails, in a nearby seed though not as recorded: the same violation'),
  });
  const { runs } = JSON.parse((await repro({ seed, operations: [] }, '--json')).out);
  expect(runs).toMatchObject([{ nearby: { seed, operationsRestored: true } }]);
});
