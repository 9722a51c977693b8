import { expect, it } from 'vitest';
import { describePlan } from '../../../cli/nightly/output.ts';
import { buildCanarySpec } from '../../../series/nightly/build-items.ts';
import { planNightlyRun } from '../../../series/nightly/plan.ts';
import type { CanaryItem } from '../../../series/nightly/plan-item.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { formatConfigTemplate } from '../../../trial/project/templates.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyCannotMount } from '../../../world/processes/disk/mount.ts';
import { addSystem, own } from '../../own-definitions.ts';

addSystem(
  './mine.js',
  { name: 'mine', command: () => ['mine'], client: () => ({}), status: () => ({ role: 'leader' }), failoverMs: 20_000 },
  '.',
);
const itemsOf = (text: string) =>
  planNightlyRun({ ...parseConfig(`system: ./mine.js\n${text}`, 'a test'), ...own }, { date: '2026-12-18', bugs: [] })
    .items;
const trialsOf = (text: string) => itemsOf(text).filter((item) => item.kind === 'trial');

it('a night tests only the project’s system, and gives it the time that its failovers need', () => {
  expect(new Set(itemsOf('').map(({ kind, system }) => `${kind} ${system}`))).toEqual(
    new Set(['trial ./mine.js', 'hunt ./mine.js']),
  );
  for (const { spec, estimateMs, limitMs } of trialsOf('')) {
    expect(spec).toMatchObject({ nodes: 3, timeMs: 120_000, overtimeMs: 65_000 });
    expect(estimateMs).toBeGreaterThan(spec.timeMs);
    expect(limitMs).toBeGreaterThan(185_000 + spec.recoveryMs);
    expect(formatRunCommand(spec)).not.toContain('--time');
  }
});

it.each([
  ['', true],
  ['budget: 110s\nhunt: { time: 2s, share: 0.25 }', undefined],
  ['hunt: { world: processes }', undefined],
])('servers are hunted in both worlds if there is time and no world is named: %j', (text, expected) => {
  const plan = planNightlyRun(parseConfig(`system: etcd\n${text}`, 'a test'), { date: '2026-12-18', bugs: [] });
  expect(describePlan(plan, null).includes('in the simulator')).toBe(expected === true);
  expect(plan.items.filter((item) => item.kind === 'hunt').map((hunt) => hunt.mayUseBothWorlds)).toEqual([expected]);
  expect(plan.items.some((item) => item.kind === 'hunt' && item.isTooShortToSimulate)).toBe(text.includes('budget'));
});

it.each([
  ['', 0.75],
  ['hunt: { world: processes }', 0.25],
  ['hunt: { share: 0.1 }', 0.1],
  ['matrices: [{ name: long, time: 20m }]', 0.25],
])('a hunt that can simulate gets most of the time that the matrices do not need: %j', (text, share) => {
  const plan = planNightlyRun(parseConfig(`system: etcd\n${text}`, 'a test'), { date: '2026-12-18', bugs: [] });
  expect(plan.items.at(-1)).toMatchObject({ kind: 'hunt', share });
});

it('a new configuration says that servers are hunted in the simulator too', () => {
  expect(formatConfigTemplate({ system: 'etcd' })).toMatch(/in the simulator.*\nhunt:/);
});

it('a matrix is obeyed or refused', () => {
  const trials = trialsOf('matrices: [{ name: m, workloads: [set, queue], faults: [[kill]], nodes: [5], seeds: 1 }]');
  expect(trials.map(({ id }) => id.replace(/\/s\d+$/, '')).sort()).toEqual([
    'trial/m/queue/kill/5n',
    'trial/m/set/kill/5n',
  ]);
  for (const unfit of ['faults: [[transfer]]', 'world: simulator', 'reads: [lease]', 'set: { a: 1 }', 'time: 1h'])
    expect(() => itemsOf(`matrices: [{ name: m, ${unfit} }]`), unfit).toThrow('the matrix "m"');
});

it('the configuration can name other systems, with suitable defaults, and use them as canaries', () => {
  const config = parseConfig(
    `corpus: null
hunt: { share: 0 }
canaries:
  - { system: etcd, set: { reads: serializable }, expect: violation }
matrices:
  - { name: etcd, system: etcd, set: { reads: linearizable }, seeds: 1 }`,
    'a test',
  );
  const [canary, ...trials] = planNightlyRun(config, { date: '2026-12-18', bugs: [] }).items;
  expect(canary?.id).toBe('canary/processes/etcd:reads=serializable/linearizability');
  expect(buildCanarySpec(canary as CanaryItem, 0)).toMatchObject({
    system: 'etcd',
    options: { reads: 'serializable' },
  });
  const specs = trials.flatMap((item) => (item.kind === 'trial' ? item.spec : []));
  expect(specs.length).toBeGreaterThan(4);
  for (const spec of specs) expect(spec).toMatchObject({ system: 'etcd', workload: 'register', nodes: 3 });
  expect(new Set(specs.flatMap(({ faults }) => faults))).toEqual(
    new Set(['partition', 'kill', 'pause', 'slow', 'compact', 'transfer', ...(whyCannotMount() ? [] : ['power'])]),
  );
  expect(formatRunCommand(specs[0] as CompleteSpec)).toMatch(
    /^npx ordeal run --system etcd --set reads=linearizable .*--workload register /,
  );
});
