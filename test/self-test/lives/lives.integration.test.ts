import { describe, expect, it } from 'vitest';
import { COMMAND } from '../../cli/command.ts';
import { lacksPtrace } from '../../needs.ts';
import { seriesLength } from '../../series-length.ts';
import type { Life, Step } from './life.ts';
import { describeLifeFailures, tryLife } from './search.ts';

type Lives = Record<string, Partial<Life> & Pick<Life, 'steps'>>;

const PLAIN = { seed: 1, workload: 'register', flaw: 'loses-writes', trigger: 'time', build: 'by hand' } as const;
const FIND: Step = { do: 'find', by: 'run' };
const FIND_NIGHTLY: Step = { do: 'find', by: 'nightly' };
const FIX: Step = { do: 'fix', flaws: 'all' };
const REPRO: Step = { do: 'repro', from: 'store' };
const NIGHTLY = { do: 'nightly', matrices: ['plain'], hunts: false, remembers: true } as const;

const SHORT_LIVES: Lives = {
  'a flaw moves beyond the shrunk trial, and is then fixed': {
    steps: [
      FIND,
      { do: 'shrink' },
      { do: 'keep', isSlow: false },
      { do: 'delay-flaw' },
      { do: 'repro', from: 'bundle' },
      { do: 'corpus' },
      FIX,
      REPRO,
    ],
  },
  'ignored deletes now fail altogether': {
    flaw: 'ignores-deletes',
    steps: [FIND, { do: 'botch-fix', obstacle: 'operation-fails' }, REPRO],
  },
  'a crash is bisected across commits that do not start or build': {
    flaw: 'overflows',
    build: 'key',
    steps: [
      FIND,
      { do: 'botch-fix', obstacle: 'cannot-start' },
      { do: 'bisect' },
      FIX,
      { do: 'bisect' },
      { do: 'botch-fix', obstacle: 'broken-build' },
      { do: 'bisect' },
    ],
  },
  'a rare flaw has a regression that is split over nightly runs': {
    steps: [FIND, { do: 'keep', isSlow: true }, { do: 'fix-partly', leaves: 'the found seed' }, NIGHTLY],
  },
  'an expected loss has several symptoms': { flaw: 'skips-sync', steps: [FIND_NIGHTLY, { do: 'expect' }, NIGHTLY] },
  'a flaw shows in one run of 30': { isRare: true, steps: [FIND_NIGHTLY, NIGHTLY] },
};

/** These run long trials or many seeds. */
const LONG_LIVES: Lives = {
  'a flaw shows in one run of 30, and outlasts a refactoring': {
    isRare: true,
    steps: [FIND_NIGHTLY, NIGHTLY, { do: 'refactor' }, NIGHTLY],
  },
  'on processes, an expected loss without a fault gives way to one that needs a power cut': {
    flaw: 'drops-writes',
    steps: [
      FIND_NIGHTLY,
      { do: 'expect' },
      NIGHTLY,
      { do: 'add-flaw', kind: 'skips-sync', shows: 'soon' },
      { ...NIGHTLY, remembers: false },
    ],
  },
  'an expected crash moves, and then gives way to one with the same error': {
    flaw: 'overflows',
    steps: [
      FIND_NIGHTLY,
      { do: 'expect' },
      { do: 'refactor' },
      { do: 'bisect' },
      { do: 'add-flaw', kind: 'overflows-log', shows: 'soon' },
      NIGHTLY,
      { do: 'bisect' },
    ],
  },
  'all data is lost behind an expected stale read': {
    flaw: 'reads-stale',
    steps: [
      FIND_NIGHTLY,
      { do: 'expect' },
      { do: 'add-flaw', kind: 'forgets', shows: 'soon' },
      NIGHTLY,
      { do: 'fix', flaws: 'first' },
      { do: 'bisect' },
    ],
  },
  'a flaw in transactions is fixed for half of the seeds': {
    workload: 'list-append',
    steps: [FIND, { do: 'fix-partly', leaves: 'half of the other seeds' }, REPRO],
  },
  'a second flaw shows late in a trial with an expected failure': {
    steps: [FIND_NIGHTLY, { do: 'expect' }, { do: 'add-flaw', kind: 'invents', shows: 'late' }, NIGHTLY],
  },
  'some seeds of a hunt crash after an expected failure': {
    flaw: 'invents',
    steps: [
      FIND_NIGHTLY,
      { do: 'expect' },
      { do: 'add-flaw', kind: 'asserts', shows: 'in some seeds' },
      { ...NIGHTLY, hunts: true, remembers: false },
    ],
  },
  'two matrices have different options and faults': {
    steps: [FIND, FIX, { ...NIGHTLY, matrices: ['paused', 'durable'], hunts: true }],
  },
  'a nightly run replays a fixed flaw in transactions': {
    workload: 'list-append',
    steps: [FIND_NIGHTLY, FIX, NIGHTLY],
  },
};

const BISECT: Step = { do: 'bisect' };
const SHORT_SERVER_LIVES: Lives = {
  'a crash site is renamed': { flaw: 'checkpoint-loses', steps: [FIND, { do: 'rename-site' }, BISECT] },
};
const RARER_THEN_FIXED: Step[] = [FIND, { do: 'move-site', to: 'later' }, BISECT, { do: 'rename-site' }, FIX, BISECT];
const OUT_OF_REACH: Step[] = [FIND, { do: 'move-site', to: 'out of reach' }, BISECT];
const LONG_SERVER_LIVES: Lives = {
  'a stripped checkpoint that aborts at once moves out of reach': {
    flaw: 'checkpoint-aborts-at-once',
    trigger: 'requests',
    isStripped: true,
    steps: OUT_OF_REACH,
  },
  'a checkpoint aborts at once after a kill in a timer': {
    flaw: 'checkpoint-aborts-at-once',
    unrelatedKill: 'in a timer',
    steps: OUT_OF_REACH,
  },
  'a checkpoint aborts at once after a kill in ordinary code': {
    flaw: 'checkpoint-aborts-at-once',
    unrelatedKill: 'in ordinary code',
    steps: OUT_OF_REACH,
  },
  'a checkpoint aborts halfway after a kill in ordinary code': {
    flaw: 'checkpoint-aborts',
    unrelatedKill: 'in ordinary code',
    isStripped: true,
    steps: OUT_OF_REACH,
  },
  'a kill in a timer shows what a checkpoint has left out': {
    flaw: 'checkpoint-omits',
    unrelatedKill: 'in a timer',
    isStripped: true,
    steps: OUT_OF_REACH,
  },
  'a late crash is fixed in a store that says it has no checkpoints': {
    flaw: 'server-aborts-late',
    isStripped: true,
    steps: [FIND, FIX, BISECT],
  },
  'a checkpoint comes later and is fixed, in a server that needs its own host': {
    flaw: 'checkpoint-loses',
    needsOwnHost: true,
    steps: [FIND, { do: 'move-site', to: 'later' }, FIX, BISECT],
  },
  'a checkpoint that forgets becomes rarer': { flaw: 'checkpoint-forgets', steps: RARER_THEN_FIXED },
  'a checkpoint that aborts becomes rarer': { flaw: 'checkpoint-aborts', trigger: 'requests', steps: RARER_THEN_FIXED },
  'a checkpoint that aborts in a preflight moves out of reach': {
    flaw: 'checkpoint-aborts',
    trigger: 'requests',
    steps: OUT_OF_REACH,
  },
  'a crash site is renamed, and its flaw is then fixed': {
    flaw: 'checkpoint-loses',
    trigger: 'requests',
    steps: [FIND, { do: 'rename-site' }, BISECT, FIX, BISECT],
  },
  'a checkpoint comes later and later, and is then fixed': {
    flaw: 'checkpoint-loses',
    steps: [
      FIND,
      { do: 'keep', isSlow: false },
      { do: 'move-site', to: 'out of reach' },
      BISECT,
      { do: 'move-site', to: 'later' },
      { do: 'corpus' },
      FIX,
      NIGHTLY,
    ],
  },
};

describe('Ordeal knows whether a flaw is fixed', async () => {
  const lives = seriesLength({ suite: SHORT_LIVES, nightly: { ...SHORT_LIVES, ...LONG_LIVES } });
  const serverLives = seriesLength({
    suite: SHORT_SERVER_LIVES,
    nightly: { ...SHORT_SERVER_LIVES, ...LONG_SERVER_LIVES },
  });

  async function checkLife(_: string, life: Lives[string]): Promise<void> {
    const tried = await tryLife(COMMAND, { ...PLAIN, ...life });
    expect(tried.failures.length, describeLifeFailures(tried)).toBe(0);
    expect(tried.life.steps).toEqual(life.steps);
  }

  it.each(Object.entries(lives))('when %s', checkLife);
  it.skipIf(await lacksPtrace()).each(Object.entries(serverLives))('when %s', checkLife);
});
