/** Draws a life with fast-check's model-based commands: many random steps, of which the model accepts a dozen. */

import * as fc from 'fast-check';
import type { Life, Step } from './life.ts';
import { advance, createModel, hasDone, isEdit, isPossible, isQuestion, type Model } from './model.ts';

const QUESTIONS_MAX = { perLife: 4, perEdit: 2 };
const DRAWN_STEPS_MAX = 3000;

const WEIGHTED_STEPS: readonly (readonly [weight: number, Step])[] = [
  [10, { do: 'find', by: 'run' }],
  [10, { do: 'find', by: 'nightly' }],
  [5, { do: 'find', by: 'hunt' }],
  [50, { do: 'shrink' }],
  [15, { do: 'keep', isSlow: false }],
  [15, { do: 'keep', isSlow: true }],
  [80, { do: 'expect' }],
  [1, { do: 'refactor' }],
  [15, { do: 'delay-flaw' }],
  [3, { do: 'fix-partly', leaves: 'the found seed' }],
  [8, { do: 'fix-partly', leaves: 'half of the other seeds' }],
  [2, { do: 'fix', flaws: 'first' }],
  [3, { do: 'fix', flaws: 'all' }],
  [5, { do: 'botch-fix', obstacle: 'operation-fails' }],
  [3, { do: 'botch-fix', obstacle: 'cannot-start' }],
  [2, { do: 'botch-fix', obstacle: 'stray-error' }],
  [2, { do: 'botch-fix', obstacle: 'broken-build' }],
  [6, { do: 'move-site', to: 'later' }],
  [6, { do: 'move-site', to: 'out of reach' }],
  [6, { do: 'rename-site' }],
  [1, { do: 'add-flaw', kind: 'invents', shows: 'soon' }],
  [2, { do: 'add-flaw', kind: 'invents', shows: 'late' }],
  [1, { do: 'add-flaw', kind: 'asserts', shows: 'soon' }],
  [2, { do: 'add-flaw', kind: 'asserts', shows: 'in some seeds' }],
  [15, { do: 'add-flaw', kind: 'overflows-log', shows: 'soon' }],
  [15, { do: 'add-flaw', kind: 'forgets', shows: 'soon' }],
  [15, { do: 'add-flaw', kind: 'skips-sync', shows: 'soon' }],
  [4, { do: 'repro', from: 'store' }],
  [2, { do: 'repro', from: 'bundle' }],
  [7, { do: 'bisect' }],
  [4, { do: 'corpus' }],
  [3, { do: 'nightly', matrices: ['plain'], hunts: false, remembers: true }],
];

const nightlySteps: fc.Arbitrary<Step> = fc.record({
  do: fc.constant('nightly'),
  matrices: fc.shuffledSubarray(['plain', 'paused', 'durable'] as const, { minLength: 1, maxLength: 2 }),
  hunts: fc.boolean(),
  remembers: fc.boolean(),
});

const steps = fc.oneof(
  { weight: 5, arbitrary: nightlySteps },
  ...WEIGHTED_STEPS.map(([weight, step]) => ({ weight, arbitrary: fc.constant(step) })),
);

const subjects = fc.constantFrom<Pick<Life, 'workload' | 'flaw' | 'isRare'>>(
  { workload: 'register', flaw: 'loses-writes' },
  { workload: 'register', flaw: 'ignores-deletes' },
  { workload: 'register', flaw: 'invents' },
  { workload: 'register', flaw: 'reads-stale' },
  { workload: 'register', flaw: 'loses-writes', isRare: true },
  { workload: 'register', flaw: 'skips-sync' },
  { workload: 'register', flaw: 'drops-writes' },
  { workload: 'register', flaw: 'overflows' },
  { workload: 'register', flaw: 'checkpoint-loses' },
  { workload: 'register', flaw: 'checkpoint-omits' },
  { workload: 'register', flaw: 'checkpoint-forgets' },
  { workload: 'register', flaw: 'checkpoint-aborts' },
  { workload: 'register', flaw: 'checkpoint-aborts-at-once' },
  { workload: 'register', flaw: 'server-aborts-soon' },
  { workload: 'register', flaw: 'server-aborts-late' },
  { workload: 'list-append', flaw: 'loses-writes' },
  { workload: 'list-append', flaw: 'invents' },
);

const circumstances = fc.record({
  trigger: fc.constantFrom('time', 'requests'),
  build: fc.constantFrom('by hand', 'flag', 'key'),
  unrelatedKill: fc.constantFrom(undefined, 'in ordinary code', 'in a timer'),
  isStripped: fc.boolean(),
  needsOwnHost: fc.boolean(),
});

/** Each question costs a second or more, so this leaves out the steps that would test little. */
function isWorthwhile(model: Model, step: Step): boolean {
  const { past } = model;
  const last = past.at(-1);
  if (last === undefined) return true;
  if (past.filter(isQuestion).length === QUESTIONS_MAX.perLife) return false;
  // Only a second flaw and a nightly run test an expected failure, and only a hunt tries many seeds.
  if (hasDone(model, 'expect') && model.life.flaw !== 'skips-sync') {
    if (isEdit(step) && !hasDone(model, 'add-flaw')) return step.do === 'add-flaw';
    if (last.do === 'add-flaw') return step.do === 'nightly' && step.hunts === (last.shows === 'in some seeds');
  }
  if (step.do === 'delay-flaw' && !hasDone(model, 'shrink')) return false;
  if (isEdit(step)) return !isEdit(last) && !past.includes(step);
  if (!isQuestion(step)) return true;
  const sinceEdit = past.slice(past.findLastIndex(isEdit) + 1);
  if (!past.some(isEdit) || sinceEdit.length === QUESTIONS_MAX.perEdit) return false;
  // A nightly run depends on the previous one. Other commands would only repeat their answer.
  return step.do !== last.do || step.do === 'nightly';
}

const toCommand = (step: Step): fc.Command<Model, null> => ({
  check: (model) => isPossible(model, step) && isWorthwhile(model, step),
  run: (model) => advance(model, step),
});

const commandLists = fc.commands([steps.map(toCommand)], { maxCommands: DRAWN_STEPS_MAX, size: 'max' });

export async function lifeOfSeed(seed: number): Promise<Life> {
  const lives = fc.tuple(subjects, circumstances, commandLists).map(([subject, circumstance, commands]): Life => {
    const model = createModel({ seed, ...subject, ...circumstance });
    fc.modelRun(() => ({ model, real: null }), commands);
    return { ...model.life, steps: model.past };
  });
  return (await fc.sample(lives, { seed, numRuns: 1, plugins: [fc.unbiased()] }))[0] as Life;
}
