/** A store that never syncs its data must not get a clean pass of power cuts, wherever it keeps the data. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasReason } from '../../../../history/reasons/reason.ts';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { draws, pick } from '../../../../runtime/draw.ts';
import { faultsLackedTime } from '../../../../trial/remedy.ts';
import { runTrial } from '../../../../trial/run.ts';
import type { WorldName } from '../../../../world/name.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { buildSpec, formatSystemFile, writeProject } from '../../../systems/define/simulator/projects.ts';
import { createTemporaryFolder } from '../../../systems/maelstrom/simulator/simulation.ts';

const folder = createTemporaryFolder();
const SEEDS = Array.from({ length: Number(process.env.ORDEAL_DATA_PLACES ?? 2) }, (_, at) => at + 1);
const CUT = { kind: 'power', at: 5e8, durationNs: 1e7, asked: { target: 'all', order: ['n1'] } };

const logging = (flags: string): string =>
  `{ const log = fs.openSync('log', '${flags}'); setInterval(() => fs.writeSync(log, 'alive'), 50); }`;
const SYNCED_AT_START = "fs.fsyncSync(fs.openSync('pid', 'w'));";
const LEAVING = [
  'process.chdir(__dirname);',
  "try { fs.symlinkSync(__dirname, 'data'); } catch {} process.chdir('data');",
];

/** The store runs these lines at its start, and then keeps its data in the current folder. */
async function verdictOf(world: WorldName, lines: readonly string[]) {
  const server = [readFileSync(new URL('../../../systems/define/simulator/store.cjs', import.meta.url)), ...lines].join(
    '\n',
  );
  const system = writeProject(folder, { 'system.mjs': formatSystemFile(''), 'store.cjs': server });
  const trial = {
    world,
    faults: ['power'],
    schedule: [CUT],
    ratePerSecond: world === 'simulator' ? 60 : 120,
    recoveryMs: 30_000,
  };
  const store = openResultsDatabase(`${system}.data`, 'write');
  return (
    await runTrial(await buildSpec(system, trial), { store, storesOnlyFailure: true }).finally(() => store.close())
  ).verdict;
}

for (const world of ['processes', 'simulator'] as const) {
  describe.skipIf(world === 'processes' ? lacks('mount') : await lacksPtrace())(`a power cut (${world})`, () => {
    it.each(SEEDS)('does not count if it only hit a log, with seed %s', async (seed) => {
      const draw = draws(seed, 'test');
      const lines = [logging('a'), pick(draw(1), ['', SYNCED_AT_START]), pick(draw(2), LEAVING)];
      const verdict = await verdictOf(world, [...lines, seed % 2 ? '' : logging('a')]);
      expect(verdict.outcome).toBe('vacuous');
      expect(verdict.reasons.join()).toEqual(expect.stringContaining('synced nothing'));
      expect(hasReason(verdict, 'file-outlasts-trial')).toBe(world === 'simulator');
      expect(faultsLackedTime(verdict)).toBe(false);
    });

    it('names a file that it spared, if it hit a log that is synced', async () => {
      const place = world === 'simulator' ? '"/tmp"' : '__dirname';
      const verdict = await verdictOf(world, [logging('as'), `process.chdir(${place});`, logging('a')]);
      expect(verdict.coverage?.allowedGaps?.join()).toMatch(/power cuts spared [^,;]+\/(log|draft)/);
      expect(hasReason(verdict, 'file-outlasts-trial')).toBe(false);
    });
  });
}
