import { beforeEach, expect, it, vi } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import { withScratchDatabase } from '../../../series/executors/stored-run.ts';
import { runHunt } from '../../../series/hunt/driver.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { NotRepeatable } from '../../../series/hunt/worlds.ts';
import { type Cause, proveCause } from '../../../series/identity/cause.ts';
import { parseIdentity } from '../../../series/identity/text.ts';
import { FindKeeper } from '../../../series/investigation/keeper.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { expecting, openList } from '../failure/records.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildSummary, scriptRunner } from '../summaries.ts';

const LOST = 'linearizability: write-lost';

// On a busy machine, real time would use up the seconds that are left for storing.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
  return () => void vi.useRealTimers();
});

/** Hunts one seed for each find. No time is left for experiments, and each recording has the trace "same". */
function huntAndKeep(finds: Partial<TrialSummary>[], interruptsAt = Infinity) {
  return withScratchDatabase(async (store) => {
    const events: string[] = [];
    const runner = scriptRunner(async (spec) => {
      events.push(`store ${spec.seed}`);
      return { ...(await storeScriptedTrial(spec, 'wrong', { store })), traceHash: 'same' };
    });
    const interruption = new AbortController();
    const shared = { tally: new HuntTally(), signal: interruption.signal };
    const parts = { main: createHostedHunt({ workload: 'register' }, [], 100) };
    const keeper = new FindKeeper({ ...shared, parts, store, runner, source: expecting(), endsAt: performance.now() });
    async function run({ from: seed }: { from: number }) {
      events.push(`run ${seed}`);
      if (seed === interruptsAt) interruption.abort();
      const fields = { seed, world: 'simulator', traceHash: 'same', symptoms: [parseIdentity(LOST)] } as const;
      return [buildSummary('violation', { ...fields, ...finds[seed] })];
    }
    const createExecutor = () => ({ seedsPerJob: 1, capacity: () => 1, run });
    await runHunt(parts, {
      ...shared,
      from: 0,
      seedsMax: finds.length,
      keepGoing: true,
      followUp: keeper,
      createExecutor,
    });
    await keeper.catchUp();
    const groups = keeper.groups.map((group) => ({ example: group.example?.run?.seed, count: group.finds.length }));
    return { events, groups, errors: keeper.errors };
  });
}

const needing = (cause: Cause) => ({ cause: proveCause(cause) });

it('stores the first find of each group when it appears, and counts the others', async () => {
  expect(
    await huntAndKeep([needing('power-loss'), needing('power-loss'), needing('process-crash'), needing('power-loss')]),
  ).toEqual({
    events: ['run 0', 'store 0', 'run 1', 'run 2', 'store 2', 'run 3'],
    groups: [
      { example: 0, count: 3 },
      { example: 2, count: 1 },
    ],
    errors: [],
  });
});

it('lists a find whose recording has to wait', () => {
  const { store, list } = openList();
  const tally = new HuntTally();
  const parts = { main: createHostedHunt({ workload: 'register' }, [], 100) };
  const options = { tally, parts, store, source: expecting(), signal: new AbortController().signal, endsAt: 0 };
  const keeper = new FindKeeper({ ...options, runner: scriptRunner(() => buildSummary('pass')) });
  tally.add(buildSummary('violation', { symptoms: [parseIdentity(LOST)] }));
  keeper.listNew();
  expect({ listed: list.list().length, backlog: keeper.backlog }).toEqual({ listed: 1, backlog: 0 });
});

it('lists a crash that left its trial undecided while the hunt still runs', async () => {
  const { store, list } = openList();
  const tally = new HuntTally();
  const parts = { main: createHostedHunt({ workload: 'register' }, [], 100) };
  const options = { tally, parts, store, source: expecting(), signal: new AbortController().signal, endsAt: 0 };
  const keeper = new FindKeeper({ ...options, runner: scriptRunner(() => buildSummary('pass')) });
  const reason = because('hung-while-closing', { node: 'n1', how: 'did not exit' });
  tally.add(buildSummary('unknown', { reasons: [reason] }));
  await keeper.catchUp();
  expect(list.list()).toHaveLength(1);
});

it('tells a loss in a checkpoint from one in an append', async () => {
  const finds = [true, false, true].map((isInRareCode) => ({
    cause: { ...proveCause('process-crash'), isInRareCode },
  }));
  expect((await huntAndKeep(finds)).groups.map(({ count }) => count)).toEqual([2, 1]);
});

it('stores a find that came with the interruption', async () => {
  const { events } = await huntAndKeep([needing('power-loss'), needing('process-crash'), needing('disk-damage')], 1);
  expect(events).toEqual(['run 0', 'store 0', 'run 1', 'store 1']);
});

it('prefers a seed to a planning trial as the example', async () => {
  expect((await huntAndKeep([{ purpose: 'planning' }, {}, {}])).groups).toEqual([{ example: 1, count: 3 }]);
});

it('lists a crash that only comes beside another failure', async () => {
  const { groups } = await huntAndKeep([{}, { symptoms: [LOST, 'crash: assertion'].map(parseIdentity) }]);
  expect(groups.map(({ example }) => example)).toEqual([0, 1]);
});

it('stores a later find if the first does not repeat or has no record', async () => {
  expect(await huntAndKeep([{ traceHash: 'other' }, { world: 'processes' }, {}])).toMatchObject({
    groups: [{ example: 2, count: 3 }],
    errors: [expect.any(NotRepeatable)],
  });
});
