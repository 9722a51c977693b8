import { describe, expect, it } from 'vitest';
import type { SeenSites } from '../../../history/schemas/seen-sites.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import type { Reached } from '../../../series/observed/reached.ts';
import { decideRecurrence, type RecurrenceOptions } from '../../../series/repro/recurrence.ts';
import { listSeen } from '../../../series/repro/sites/successors.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { createScriptedRunner } from '../scripted-results.ts';

const LOG = ['write log after sync', 'sync log after write', 'answer after sync'];
const STATISTICS = ['truncate stats', 'write stats after truncate'];
const listCheckpointSites = (file: string) => [`create ${file}`, `sync ${file} after write`, `rename ${file}`];
const SITE = 'sync snapshot after write';
/** It comes only after an earlier crash, so no fault meets it. */
const LEFTOVER = 'remove image';
const RECORDED = { routine: LOG, other: [...STATISTICS, ...listCheckpointSites('snapshot')] };
const RENAMED = { routine: LOG, other: [...listCheckpointSites('image'), 'truncate log'] };
const NO_CHECKPOINT = { routine: LOG, other: STATISTICS };

const crashedAt = (site: string, seen = RECORDED): Reached => ({
  crashes: [{ kind: 'kill', site, when: 'before' }],
  seen,
});

/** Asks about a store that comes to the given sites, and fails if it crashes at `flawedSite`. */
async function decide(
  reached: Reached | undefined,
  sitesOf: (spec: CompleteSpec) => SeenSites,
  flawedSite?: string,
  violation: 'linearizability' | 'crash' = 'linearizability',
  options: Partial<RecurrenceOptions> = {},
) {
  const oracle = { violation, invariant: null };
  const point = { sites: [reached?.crashes[0]?.site ?? SITE], when: 'before' };
  const schedule = [{ kind: 'kill', at: 0, durationNs: 1, asked: { target: 'all', order: ['n1'], point } }];
  const spec = parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, schedule });
  const runner = createScriptedRunner((run) => {
    const seen = sitesOf(run);
    const crashes = run.schedule.flatMap((fault) => {
      const { sites, when = 'before' } = crashPointOf(fault) ?? {};
      const site = sites?.find((name) => name !== LEFTOVER && listSeen(seen).includes(name));
      return site === undefined ? [] : { kind: fault.kind, site, when };
    });
    const hasFailed = crashes.some(({ site }) => site === flawedSite);
    return { reached: { crashes, seen }, ...(hasFailed ? { outcome: 'violation', oracle } : { outcome: 'pass' }) };
  });
  return decideRecurrence({ spec, oracle, reached }, { runner, tries: 3, ...options });
}

it('reruns that reach the site need no hunt', async () => {
  expect(await decide(crashedAt(SITE), () => RECORDED)).toMatchObject({ answer: 'gone', tally: { trials: 3 } });
});

it('reruns that miss the site add up over nights, and the last night hunts for it', async () => {
  const timeUp = new AbortController();
  let runs = 0;
  const untilTimeIsUp = (): SeenSites => {
    if (++runs === 20) timeUp.abort();
    return RENAMED;
  };
  const flaw = 'rename image';
  const first = await decide(crashedAt(SITE), untilTimeIsUp, flaw, undefined, { tries: 100, signal: timeUp.signal });
  expect(first.answer).toBe('undecided');
  expect(first.cleanTries).toBeGreaterThan(10);
  const last = (site?: string) =>
    decide(crashedAt(SITE), () => RENAMED, site, undefined, { tries: 100, cleanBefore: 99 });
  expect([(await last(flaw)).answer, (await last()).answer]).toEqual(['recurs', 'gone']);
  const unreached = await decide(crashedAt(SITE), () => NO_CHECKPOINT, flaw, undefined, {
    tries: 100,
    cleanBefore: 99,
  });
  expect(unreached).toMatchObject({ answer: 'undecided', cleanTries: 0 });
});

it.each([...RENAMED.other, undefined])(
  'a renamed checkpoint is crashed at each site; its flaw is at %s',
  async (site) => {
    const withLargeValues = ({ valueBytes }: CompleteSpec) => (valueBytes ? RENAMED : NO_CHECKPOINT);
    for (const sitesOf of [() => RENAMED, withLargeValues])
      expect((await decide(crashedAt(SITE), sitesOf, site)).answer).toBe(site ? 'recurs' : 'gone');
  },
);

it.each([
  ['a crash in it', crashedAt(SITE), NO_CHECKPOINT],
  [
    'a crash in it, beside a timer that is new,',
    crashedAt(SITE),
    { routine: LOG, other: [...listCheckpointSites('metrics'), 'truncate log in recovery'] },
  ],
  [
    'a crash at its sync of the folder',
    crashedAt('sync . after rename snapshot'),
    { routine: LOG, other: ['sync . after rename stats'] },
  ],
  ['a plain crash after it', { crashes: [], seen: RECORDED }, NO_CHECKPOINT],
  ['a regression of an earlier release', undefined, { routine: LOG, other: [] }],
  [
    'a crash while it emptied the log',
    crashedAt('truncate log'),
    { routine: LOG, other: ['write log after truncate'] },
  ],
])('a checkpoint that is out of reach leaves %s undecided', async (_, reached, present) => {
  const { why, ...recurrence } = await decide(reached, () => present);
  expect(recurrence).toMatchObject({ answer: 'undecided', outcome: 'vacuous', cleanTries: 0 });
  expect(why).toContain("lower the store's thresholds");
});

it.each([
  ['a sync is added', 'answer after write', ['write log after write', 'answer after write'], LOG],
  [
    'each write now replaces the file',
    'write db after truncate',
    ['write db after truncate'],
    listCheckpointSites('new'),
  ],
])('a store without checkpoints is fixed when %s', async (_, site, before, routine) => {
  const reached = crashedAt(site, { routine: before, other: [] });
  expect((await decide(reached, () => ({ routine, other: [] }))).answer).toBe('gone');
});

it('a site that the failure waited for in vain is not needed', async () => {
  expect((await decide({ crashes: [], seen: NO_CHECKPOINT }, () => NO_CHECKPOINT)).answer).toBe('gone');
});

it.each([
  ['no rerun takes one', NO_CHECKPOINT, 'undecided'],
  ['the reruns take one', RENAMED, 'gone'],
])('a crash at the start of a checkpoint, after a kill in ordinary code, if %s', async (_, seen, answer) => {
  const reached = { ...crashedAt('sync log after write', NO_CHECKPOINT), endedInCheckpoint: true };
  const failure = {
    spec: parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, faults: ['kill'], timeMs: 2000 }),
    oracle: { violation: 'crash', invariant: null } as const,
    reached,
  };
  const runner = createScriptedRunner(() => ({ outcome: 'pass', reached: { crashes: reached.crashes, seen } }));
  expect((await decideRecurrence(failure, { runner, tries: 3 })).answer).toBe(answer);
});

it.each([
  ['its stack and its file name it', 'snapshot', true],
  ['nothing names it', 'image', false],
])('a crash halfway through a checkpoint, after a kill in ordinary code, needs one if %s', async (_, file, isNamed) => {
  const halfway = { routine: LOG, other: [`create ${file}`] };
  const reached = { ...crashedAt('sync log after write', halfway), endedInCheckpoint: isNamed };
  const failure = {
    spec: parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, faults: ['kill'], timeMs: 2000 }),
    oracle: { violation: 'crash', invariant: null } as const,
    reached,
  };
  const decideIfRerunsSee = async (seen: SeenSites) => {
    const runner = createScriptedRunner(() => ({ outcome: 'pass', reached: { crashes: reached.crashes, seen } }));
    return (await decideRecurrence(failure, { runner, tries: 3 })).answer;
  };
  expect(await decideIfRerunsSee(NO_CHECKPOINT)).toBe('undecided');
  expect(await decideIfRerunsSee(RENAMED)).toBe('gone');
});

describe.each([
  ['a loss after a checkpoint', 'linearizability', [...STATISTICS, ...RENAMED.other], false],
  ['a crash halfway through a checkpoint', 'crash', [...STATISTICS, 'create image'], false],
  ['a crash whose stack names a checkpoint', 'crash', STATISTICS, true],
] as const)('after a kill in a timer, %s', (_, violation, other, endedInCheckpoint) => {
  const reached = { ...crashedAt('truncate stats', { routine: LOG, other: [...other] }), endedInCheckpoint };
  const withCheckpoint = { routine: LOG, other: [...STATISTICS, ...RENAMED.other] };

  it.each([
    ['undecided if the reruns take none', NO_CHECKPOINT, 'undecided'],
    ['gone if they take one', withCheckpoint, 'gone'],
  ])('is %s', async (_, seen, answer) => {
    expect((await decide(reached, () => seen, undefined, violation)).answer).toBe(answer);
  });
});

it('a crash in the recovery from a checkpoint needs a kill in a run that takes one', async () => {
  const reached = crashedAt('sync log after write', RENAMED);
  const sitesOf = ({ valueBytes }: CompleteSpec) => (valueBytes ? RENAMED : NO_CHECKPOINT);
  expect((await decide(reached, sitesOf, 'truncate log', 'crash')).answer).toBe('recurs');
});

it('a site that no crash can meet does not keep a fix undecided', async () => {
  const present = { ...RENAMED, other: [...RENAMED.other, LEFTOVER] };
  expect((await decide(crashedAt(SITE), () => present)).answer).toBe('gone');
});

const WHOLE = { routine: LOG, other: [...listCheckpointSites('snapshot'), 'truncate log', ...STATISTICS] };

describe.each([
  ['a wrong answer after a checkpoint', 'linearizability', WHOLE, 'undecided'],
  [
    'a wrong answer after a checkpoint in the preflight',
    'linearizability',
    { routine: listSeen(WHOLE), other: [] },
    'undecided',
  ],
  ['an abort after a checkpoint', 'crash', WHOLE, 'undecided'],
  [
    "an abort before a checkpoint's first sync",
    'crash',
    { routine: LOG, other: [...STATISTICS, 'create snapshot'] },
    'undecided',
  ],
  ["an abort, perhaps before a checkpoint's first call", 'crash', NO_CHECKPOINT, 'undecided'],
  ['the same with a stack that names the checkpoint', 'crash', NO_CHECKPOINT, 'undecided'],
] as const)('without faults, %s', (name, violation, recorded, ifOutOfReach) => {
  function decideWithoutFaults(takesCheckpoint: (spec: CompleteSpec) => boolean, sites: SeenSites, isFixed: boolean) {
    const spec = parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, faults: [], timeMs: 2000 });
    const failure = {
      spec,
      oracle: { violation, invariant: null },
      reached: {
        crashes: [],
        seen: recorded as SeenSites,
        endedInCheckpoint: name.includes('stack'),
      },
    };
    const runner = createScriptedRunner((run) => {
      expect(run.schedule).toEqual([]);
      if (takesCheckpoint(run) && !isFixed) return { outcome: 'violation', oracle: failure.oracle };
      return { outcome: 'pass', reached: { crashes: [], seen: takesCheckpoint(run) ? sites : NO_CHECKPOINT } };
    });
    return decideRecurrence(failure, { runner, tries: 3 });
  }

  it.each([
    ['bytes', ({ valueBytes }: CompleteSpec) => valueBytes !== undefined],
    ['time', ({ timeMs }: CompleteSpec) => timeMs > 300_000],
  ])('is gone only if it is fixed, when the checkpoint waits for more %s', async (_, takesCheckpoint) => {
    expect((await decideWithoutFaults(takesCheckpoint, WHOLE, false)).answer).toBe('recurs');
    for (const sites of [WHOLE, RENAMED])
      expect((await decideWithoutFaults(takesCheckpoint, sites, true)).answer).toBe('gone');
  });

  it('says so if no run takes a checkpoint', async () => {
    const why = expect.stringMatching(/lower the store's thresholds/);
    expect(await decideWithoutFaults(() => false, WHOLE, false)).toMatchObject({ answer: ifOutOfReach, why });
  });

  it('needs no hunt if the reruns take one', async () => {
    expect(await decideWithoutFaults(() => true, WHOLE, true)).toMatchObject({ answer: 'gone', tally: { trials: 3 } });
  });
});

it.each([
  ['only write statistics', LOG, STATISTICS, 'undecided'],
  ['write no file', [], [], 'undecided'],
  ['take a checkpoint that keeps the log', LOG, ['create snapshot', 'rename snapshot'], 'gone'],
  ['take a checkpoint, and have no log', [], ['create dump', 'rename dump'], 'gone'],
])('a crash at the start of a checkpoint, if the reruns %s', async (_, routine, other, answer) => {
  const failure = {
    spec: parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, faults: [], timeMs: 2000 }),
    oracle: { violation: 'crash', invariant: null } as const,
    reached: { crashes: [], seen: { routine, other: [] }, endedInCheckpoint: true },
  };
  const runner = createScriptedRunner(() => ({ outcome: 'pass', reached: { crashes: [], seen: { routine, other } } }));
  expect((await decideRecurrence(failure, { runner, tries: 3 })).answer).toBe(answer);
});
