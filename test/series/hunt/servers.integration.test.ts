import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { buildSeedSpec } from '../../../series/hunt/hunt.ts';
import { planHuntParts } from '../../../series/hunt/worlds.ts';
import { withRunner } from '../../../series/runner.ts';
import { Tally } from '../../../series/tally.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { simulateSpec } from '../../reports/simulated.ts';

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a store that answers one call before it writes', () => {
  const system = fileURLToPath(new URL('hasty-store.mjs', import.meta.url));

  it('loses a write at a crash point, but not once it is mended', async () => {
    const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
    const hunted = { system, definitions, options: { answers: 'early' }, faults: ['kill'] };
    const planning = { world: 'simulator', bugs: [], tally: new Tally() } as const;
    const { main } = await withRunner({ max: 1 }, (runner) => planHuntParts(hunted, runner, planning));
    for (let seed = 1; seed <= 60; seed++) {
      const spec = buildSeedSpec(seed, main);
      // A plain kill may hit a slow write, too.
      if (!/n1 was killed just after it answered client \d+/.test(describeTrialVerdict(await simulateSpec(spec))))
        continue;
      const mended = await simulateSpec({ ...spec, options: { answers: 'late' } });
      expect(mended.verdict.outcome).toBe('pass');
      return;
    }
    expect.unreachable('no seed failed at a crash point');
  }, 300_000);
});
