/**
 * A life is what happens to a project around one flaw: it is planted and found, and then people try to fix it. The
 * truth comes from the store's known flaws, its journal, and `run --spec` of the original and the shrunk trial.
 *
 * To add a step, name it here, give its effect in model.ts or user.ts, and weight it in draw-life.ts. Keep a life that
 * found a bug in lives.integration.test.ts.
 */

import { z } from 'zod';

/** `overflows` and `asserts` are crashes with different errors; `overflows-log` has the first one's error elsewhere. */
const flawKind = z.enum([
  'loses-writes',
  'ignores-deletes',
  'invents',
  'reads-stale',
  'forgets',
  // A power cut then shows it in several ways: to reads, and to compare-and-sets.
  'skips-sync',
  // As 'loses-writes', but on processes, where no experiment tells that the loss needs no fault.
  'drops-writes',
  'overflows',
  'overflows-log',
  'asserts',
  // The flaws of the server in server/. All others are those of store.ts.
  'checkpoint-loses',
  // This one shows at any restart after a checkpoint.
  'checkpoint-omits',
  // These need no fault.
  'checkpoint-forgets',
  'checkpoint-aborts',
  'checkpoint-aborts-at-once',
  // With these, the server has no checkpoints.
  'server-aborts-soon',
  'server-aborts-late',
]);
export type FlawKind = z.output<typeof flawKind>;

/** What keeps a commit from being tested. */
const obstacle = z.enum(['operation-fails', 'cannot-start', 'stray-error', 'broken-build']);
export type Obstacle = z.output<typeof obstacle>;

const matrixName = z.enum(['plain', 'paused', 'durable']);
export type MatrixName = z.output<typeof matrixName>;

const defineStep = <Name extends string, Shape extends z.ZodRawShape>(name: Name, shape: Shape) =>
  z.strictObject({ do: z.literal(name), ...shape });

const stepSchema = z.discriminatedUnion('do', [
  defineStep('find', { by: z.enum(['run', 'nightly', 'hunt']) }),
  defineStep('shrink', {}),
  // Adds a regression. The tries of a slow one are split over several nightly runs.
  defineStep('keep', { isSlow: z.boolean() }),
  defineStep('expect', {}),

  // These edit the code. All but `add-flaw` and the edits of sites replace the previous attempt at a fix.
  defineStep('refactor', {}),
  defineStep('delay-flaw', {}),
  defineStep('fix-partly', { leaves: z.enum(['the found seed', 'half of the other seeds']) }),
  defineStep('fix', { flaws: z.enum(['first', 'all']) }),
  defineStep('botch-fix', { obstacle }),
  defineStep('move-site', { to: z.enum(['later', 'out of reach']) }),
  defineStep('rename-site', {}),
  defineStep('add-flaw', { kind: flawKind, shows: z.enum(['soon', 'late', 'in some seeds']) }),

  // These ask whether the flaw is fixed.
  defineStep('repro', { from: z.enum(['store', 'bundle']) }),
  defineStep('bisect', {}),
  defineStep('corpus', {}),
  // Without `remembers`, the run starts with an empty results folder, as after the loss of CI's cache.
  defineStep('nightly', { matrices: z.array(matrixName).readonly(), hunts: z.boolean(), remembers: z.boolean() }),
]);
export type Step = z.output<typeof stepSchema>;
export type StepOf<Name extends Step['do']> = Extract<Step, { do: Name }>;

export const lifeSchema = z.strictObject({
  seed: z.number().int().min(0),
  workload: z.enum(['register', 'list-append']),
  /** The flaw that is planted before the first step. */
  flaw: flawKind,
  /** What a flaw waits for. One that waits for time shrinks to a trial that is too small to pass alone. */
  trigger: z.enum(['time', 'requests']),
  /** Where the user states the build command: nowhere, in `--build`, or in ordeal.yaml. */
  build: z.enum(['by hand', 'flag', 'key']),
  /** For the server: where the first trial kills it, although that has nothing to do with the flaw. */
  unrelatedKill: z.enum(['in ordinary code', 'in a timer']).optional(),
  /** For the server: it has no symbols, and no file's name suggests a checkpoint. */
  isStripped: z.boolean().optional(),
  /** For the server: it runs with `--network namespaces`, and aborts on a shared host. */
  needsOwnHost: z.boolean().optional(),
  /** The flaw shows in one run of 30, whatever the seed. So the trials run on processes, and the project is in git. */
  isRare: z.boolean().optional(),
  steps: z.array(stepSchema).readonly(),
});
export type Life = z.output<typeof lifeSchema>;

/** Only the nightly runs' matrices have the faults and the world that these flaws need. */
export const needsMatrix = ({ flaw, isRare }: Pick<Life, 'flaw' | 'isRare'>): boolean =>
  isRare === true || flaw === 'skips-sync' || flaw === 'drops-writes';
export const hasCheckpoints = ({ flaw }: Pick<Life, 'flaw'>): boolean => flaw.startsWith('checkpoint-');
export const hasServer = (life: Pick<Life, 'flaw'>): boolean => hasCheckpoints(life) || life.flaw.startsWith('server-');
