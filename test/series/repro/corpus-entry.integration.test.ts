import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { seriesLength } from '../../series-length.ts';
import { createTemporaryFolder } from '../../systems/maelstrom/simulator/simulation.ts';

const ORACLE = { violation: 'linearizability', invariant: null } as const;
const SHRUNK = parseSpec({
  seed: 1,
  world: 'simulator',
  nodes: 3,
  clients: 3,
  faults: [],
  timeMs: 200,
  operations: [],
});

describe('repro of a corpus entry whose own seed no longer fails', () => {
  const folder = createTemporaryFolder();

  it.each([
    { bugs: ['ack-at-append'], code: 1, says: 'VIOLATION  Still fails, in a nearby seed' },
    { bugs: [], code: 0, says: 'PASS  No violation any more, nor on nearby seeds' },
  ])('tries nearby seeds, with the bugs $bugs', async ({ bugs, code, says }) => {
    const entry = { name: 'entry', oracle: ORACLE, commit: null, spec: { ...SHRUNK, bugs } };
    writeFileSync(join(folder, 'entry.json'), JSON.stringify(entry));
    expect(await ordealInProcess(folder, 'repro', '--threads', '1', '--verbose', 'entry.json')).toMatchObject({
      code,
      out: expect.stringContaining(says),
      err: expect.stringContaining('a nearby seed: replay 1'),
    });
  });

  it('fails exactly if the bug is still there, whatever the seed and the check that once failed', async () => {
    const oracles = fc.constantFrom(ORACLE, { violation: 'liveness', invariant: null });
    const specs = fc.record({
      seed: fc.integer({ min: 1, max: 1_000_000 }),
      bugs: fc.subarray(['ack-at-append']),
      operations: fc.constantFrom(null, []),
    });
    const property = fc.property(oracles, specs, async (oracle, spec) => {
      const entry = { name: 'drawn', oracle, commit: null, spec: { ...SHRUNK, ...spec } };
      writeFileSync(join(folder, 'drawn.json'), JSON.stringify(entry));
      expect(await ordealInProcess(folder, 'repro', '--threads', '1', 'drawn.json')).toMatchObject({
        code: spec.bugs.length > 0 ? 1 : 0,
      });
    });
    await fc.assert(property, {
      examples: [
        [
          { violation: 'liveness', invariant: null },
          { seed: 7, bugs: ['ack-at-append'], operations: null },
        ],
      ],
      numRuns: seriesLength({ suite: 1, nightly: 7 }),
    });
  });
});
