import { expect, it } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { chance, draws } from '../../../runtime/draw.ts';
import { buildNeighbourSpec } from '../../../series/repro/neighbours.ts';
import { buildScript } from '../../../series/shrink/servers/build-script.ts';
import { withDistinctiveValues } from '../../../series/shrink/steps/distinctive-values.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import { withOriginal } from '../../../trial/spec/original.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { formatSpecFile } from '../../../trial/spec/spec-file.ts';
import { listSupportedWorkloads } from '../../../trial/spec/supported.ts';
import { selectMainPhase } from '../../../trial/verdict/figures.ts';
import type { ScriptCall } from '../../../workload/script/script.ts';
import { seriesLength } from '../../series-length.ts';

const BASE = { seed: 1, world: 'simulator', nodes: 3, clients: 3 };
const WRITE = { at: 10 * MS, node: 'n1', f: 'write', key: 'k1', value: 1 };
const READ = { at: 900 * MS, client: 1, node: 'n2', f: 'read', key: 'k1' };
const KILL = { kind: 'kill', at: 300 * MS, durationNs: 200 * MS, asked: { target: 'one', order: ['n1', 'n2', 'n3'] } };

it('clients send just the calls of a script, each at its time, and a pass says so', async () => {
  const { drive, recording, verdict, faults } = await simulateTrial(parseSpec({ ...BASE, script: [READ, WRITE] }));
  expect(selectMainPhase(recording.operations, drive!)).toMatchObject([
    { f: 'write', invokedAt: drive!.mainBeganAt + WRITE.at },
    { f: 'read', invokedAt: drive!.mainBeganAt + READ.at, result: 1 },
  ]);
  expect(faults).toEqual([]);
  expect(verdict).toMatchObject({
    outcome: 'pass',
    coverage: { allowedGaps: [expect.stringContaining('only the calls of a script ran')] },
  });
});

it('a script in which no call succeeds does not pass', async () => {
  const schedule = [{ ...KILL, at: 0, durationNs: 3000 * MS, asked: { ...KILL.asked, target: 'all' } }];
  expect((await simulateTrial(parseSpec({ ...BASE, script: [WRITE], schedule }))).verdict.outcome).toBe('vacuous');
});

it.each([
  [{ script: [{ ...WRITE, node: 'n4' }] }, 'unknown node "n4"'],
  [{ script: [{ ...WRITE, client: 3 }] }, '"clients" to be at least 4'],
  [{ script: [WRITE, WRITE] }, 'must be unique'],
  [{ script: [{ ...READ, vlaue: 1 }] }, 'script.0: unknown name "vlaue"'],
  [{ script: [], operations: [] }, 'cannot also set "operations"'],
  [{ script: [], schedule: [{ ...KILL, recorded: { nodes: ['n9'] } }] }, 'unknown node "n9"'],
])('refuses %j', (fields, message) => {
  expect(() => parseSpec({ ...BASE, ...fields })).toThrow(message);
});

it('an exported script parses to the same spec', () => {
  const stored = JSON.parse(JSON.stringify(parseSpec({ ...BASE, script: [WRITE, READ], schedule: [KILL] })));
  expect(parseSpec(JSON.parse(formatSpecFile(stored)))).toMatchObject(stored);
});

it('the neighbours of a shrunk script take turns with drawn operations, and a written one always stays', () => {
  const written = parseSpec({ ...BASE, script: [WRITE, READ] });
  const shrunk = withOriginal(written, parseSpec(BASE));
  expect([1, 2].map((n) => buildNeighbourSpec(shrunk, n).script?.length)).toEqual([2, undefined]);
  expect([1, 2].map((n) => buildNeighbourSpec(written, n).script?.length)).toEqual([2, 2]);
});

it.each(listSupportedWorkloads(systemOf(parseSpec(BASE))))(
  'no script of %s accuses a correct store',
  async (workload) => {
    for (let seed = 1; seed <= seriesLength({ suite: 2, nightly: 30 }); seed++) {
      const spec = parseSpec({ ...BASE, seed, workload, keys: 2, timeMs: 1000, ratePerSecond: 60, schedule: [KILL] });
      const { drive, recording } = await simulateTrial(spec);
      const draw = draws(seed, 'edits');
      // Calls are dropped, repeated and moved at random.
      const drawn = selectMainPhase(recording.operations, drive!);
      const edited = [...drawn, ...drawn.slice(0, 3)]
        .map(({ f, key, value, process }, at) => ({
          at: draw(at) % 1e9,
          client: process % 3,
          node: 'n1',
          f,
          key,
          value,
        }))
        .filter((_, at) => chance(draw(at, 1), 500_000))
        .sort((a, b) => a.at - b.at);
      const script = buildScript(
        spec,
        edited.map((call) => ({ call: call as ScriptCall })),
        spec.schedule,
      );
      const { verdict } = await simulateTrial(parseSpec(seed % 2 ? script : withDistinctiveValues(script)));
      expect(verdict).toMatchObject({ outcome: 'pass' });
    }
  },
);
