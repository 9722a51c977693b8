import type { Command } from 'commander';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readSpecFlags } from '../../../cli/flags/spec.ts';
import { buildProgram } from '../../../cli/main.ts';
import { formatHuntCommand } from '../../../series/hunt/commands.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { planHunt } from '../../../series/hunt/planning/plan.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { Tally } from '../../../series/tally.ts';
import { withoutUndefined } from '../../../trial/project/project.ts';
import { BUILT_IN_DEFINITIONS, withProgram, withSystem } from '../../../trial/spec/definitions.ts';
import { type FieldName, formatRunCommand, type SpecFields } from '../../../trial/spec/fields.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { sharedRunner } from '../../series/shared-runner.ts';
import { seriesLength } from '../../series-length.ts';

const { runner } = sharedRunner();
const SEED = 20_261_225;

/** Reads a printed command as a shell and Ordeal's own command line would. */
async function fieldsIn(command: string): Promise<SpecFields> {
  const words = (command.match(/(?:'[^']*'|\\'|[^\s'])+/g) ?? []).map((word) =>
    word.replace(/'([^']*)'|\\(')/g, (_, quoted, quote) => quoted ?? quote),
  );
  const program = await buildProgram(words.slice(2), () => {});
  let fields: SpecFields = {};
  (program.commands[0] as Command).action((flags) => {
    fields = readSpecFlags(flags);
  });
  await program.parseAsync(words.slice(2), { from: 'user' });
  return fields;
}

const sometimes = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const between = (min: number, max: number) => sometimes(fc.integer({ min, max }));
const options = { text: 'usual', size: 3, flag: false };
const definitions = withProgram(
  withSystem(
    BUILT_IN_DEFINITIONS,
    "./it's mine.js",
    {
      name: 'mine',
      options,
      failoverMs: 900,
      status: () => ({ role: 'leader' }),
      command: () => [],
      client: () => ({}),
    },
    '.',
  ),
  'python3 ./node.py',
  ['node.py'],
);

const tested = fc.oneof(
  fc.record({
    system: fc.constant('raft'),
    world: fc.constantFrom('simulator', 'processes'),
    reads: sometimes(fc.constantFrom('lease', 'read-index')),
    bugs: fc.subarray(['no-dedupe', 'follower-read']),
  }),
  fc.record({
    system: fc.constant("./it's mine.js"),
    options: fc.record({ text: fc.string(), size: fc.integer(), flag: fc.boolean() }, { requiredKeys: [] }),
  }),
  fc.record({ system: fc.constant('maelstrom'), options: fc.constant({ node: 'python3 ./node.py', latency: 5 }) }),
);
/** `satisfies` makes a new row of the table a type error here. */
const general = {
  seed: fc.nat(),
  date: sometimes(fc.constantFrom('legacy', '2027-01-31T14:00Z')),
  workload: sometimes(fc.constantFrom('register', 'lin-kv')),
  model: sometimes(fc.constantFrom('register', 'cas-register')),
  holdMs: sometimes(fc.constantFrom(0, 200, 10_000)),
  expect: sometimes(fc.constantFrom('sequential', 'read-your-writes,monotonic-reads')),
  nodes: between(2, 9),
  spares: between(0, 2),
  faults: sometimes(fc.subarray(['partition', 'kill', 'pause'])),
  clients: between(1, 1000),
  readers: fc.constant(undefined),
  bursts: fc.constant(undefined),
  deletes: sometimes(fc.constant(false)),
  largeValues: sometimes(fc.constant(false)),
  ratePerSecond: sometimes(fc.constantFrom(0, 0.5, 400, 1234)),
  keys: between(1, 100),
  operationsPerKey: between(1, 1000),
  timeMs: between(5000, 60_000),
  faultTimeMs: sometimes(fc.tuple(fc.integer({ min: 100, max: 1000 }), fc.integer({ min: 1000, max: 5000 }))),
  recoveryMs: between(100, 60_000),
  startMs: between(100, 60_000),
  operationTimeoutMs: between(10, 5000),
  network: sometimes(fc.constant('namespaces')),
  check: sometimes(fc.record({ invariants: fc.boolean() })),
} satisfies Record<Exclude<FieldName, 'system' | 'node' | 'options' | 'world' | 'reads' | 'bugs'>, unknown>;

it('the command that is printed for a spec parses back to that spec', async () => {
  await fc.assert(
    fc.property(tested, fc.record(general), async (system, fields) => {
      const spec = parseSpec({ ...withoutUndefined({ ...system, ...fields }), definitions });
      expect(parseSpec({ ...(await fieldsIn(formatRunCommand(spec))), definitions })).toEqual(spec);
    }),
    { seed: SEED, numRuns: seriesLength({ suite: 15, nightly: 80 }) },
  );
});

it('a spec without readers is printed with --no-readers, also one that was stored without the field', async () => {
  const { readers, ...stored } = parseSpec({ seed: 1 });
  expect(readers).toBe(true);
  expect(parseSpec(stored).readers).toEqual(undefined);
  for (const spec of [parseSpec(stored), parseSpec({ seed: 1, readers: false })])
    expect(await fieldsIn(formatRunCommand(spec))).toMatchObject({ readers: false });
});

it('the command that is printed for a seed of a hunt draws the same trial', async () => {
  const { workload, model, expect: promise, nodes, faults, check, startMs, recoveryMs, timeMs, seed } = general;
  const pinned = fc.record({ workload, model, expect: promise, nodes, faults, check, startMs, recoveryMs, timeMs });
  const huntOf = async ({ world, timeMs, startMs, recoveryMs, bugs = [], ...target }: SpecFields): Promise<Hunt> => {
    if (world !== 'processes') return createHostedHunt(target, bugs, timeMs ?? 5000);
    const plan = await planHunt(target, runner, { timeMs: timeMs ?? null, startMs, recoveryMs, tally: new Tally() });
    return { kind: 'processes', world, target, bugs, plan };
  };
  await fc.assert(
    fc.property(pinned, fc.constantFrom('simulator', 'processes'), seed, async (fields, world, from) => {
      const hunt = await huntOf({ ...withoutUndefined(fields), world, bugs: ['no-dedupe'] });
      const again = await huntOf(await fieldsIn(formatHuntCommand(hunt, from, 1)));
      expect(buildSeedSpec(from, again)).toEqual(buildSeedSpec(from, hunt));
    }),
    { seed: SEED, numRuns: seriesLength({ suite: 15, nightly: 60 }) },
  );
});
