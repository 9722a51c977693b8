/** Configures and starts a nightly run of a life's project. */

import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import { REQUESTS_PER_SECOND } from './code.ts';
import type { MatrixName, StepOf } from './life.ts';
import { type Model, ONSETS } from './model.ts';
import { type CommandRun, type Project, parseOutput } from './project.ts';

export const TRIAL = { world: 'simulator', time: '1s', rate: REQUESTS_PER_SECOND, clients: 3 };

/** A correct store passes each of these, but would lose its data if it were killed with `storage: memory`. */
const MATRICES: Record<MatrixName, object> = {
  plain: { faults: [[]] },
  paused: { faults: [['pause']], time: '3s' },
  durable: { faults: [['kill']], time: '3s', set: { storage: 'disk' } },
};
const buildProcessMatrix = (faults: readonly string[]) => ({
  ...MATRICES.durable,
  world: 'processes',
  faults: [faults],
  seeds: 3,
});
const LONG_TIME = `${Math.ceil(ONSETS.late / REQUESTS_PER_SECOND) + 1}s`;
/** A hunt uses up its budget. Any other run ends when its items are done, so the machine's load cannot matter. */
const BUDGETS = { withHunt: '4s', withoutHunt: '10m' };
/** Only a few tries of this length fit into a nightly run. */
export const SLOW_TRY_MS = 60_000;

/** The part of result.json that the properties read. */
export interface NightlyResult {
  readonly failures: readonly { readonly id: string }[];
  readonly gone: readonly { readonly fingerprint: { readonly id: string }; readonly replay?: string }[];
  readonly untested: NightlyResult['gone'];
  readonly night: NightlyRun;
}

export interface NightlyOptions extends StepOf<'nightly'> {
  readonly expectedIds: readonly string[];
}

/** Writes ordeal.yaml, and returns the command's arguments. Each step of a life has its own date. */
function prepareNightly(project: Project, { life, past, code }: Model, options: NightlyOptions): string[] {
  const { matrices, hunts, remembers, expectedIds } = options;
  const isLong = code.second?.onset === ONSETS.late;
  project.configure({
    budget: hunts ? BUDGETS.withHunt : BUDGETS.withoutHunt,
    matrices: matrices.map((name) => ({
      name,
      seeds: 1,
      ...TRIAL,
      ...MATRICES[name],
      ...(life.isRare && { world: 'processes' }),
      ...(life.flaw === 'skips-sync' && { ...MATRICES.durable, faults: [['power']], seeds: 5 }),
      ...(life.flaw === 'drops-writes' && buildProcessMatrix(past.length === 1 ? [] : ['power'])),
      ...(isLong && { time: LONG_TIME }),
    })),
    hunt: hunts ? { share: 0.9, time: TRIAL.time, finds: 1 } : { share: 0 },
    expectedFailures: expectedIds.map((failure) => ({ failure, reason: 'known', until: '2999-01-01' })),
  });
  const date = new Date(Date.UTC(2020, 0, (life.seed % 1000) + past.length)).toISOString().slice(0, 10);
  // Later runs would replay a long trial with hundreds of seeds.
  const store = remembers && !isLong ? 'ordeal-data' : `ordeal-data-${past.length}`;
  return ['nightly', '--seed-of', date, '--store', store, '--json', '--quiet'];
}

/** The result is null if the run could not start. */
export async function runNightly(
  project: Project,
  model: Model,
  options: NightlyOptions,
): Promise<{ run: CommandRun; result: NightlyResult | null }> {
  const out = `nightly-${model.past.length}`;
  const run = await project.run(...prepareNightly(project, model, options), '--out', out);
  return { run, result: run.out === '' ? null : project.readJson(`${out}/result.json`) };
}

/** What the plan would test, without the order and the seeds. */
export async function describePlan(project: Project, model: Model, options: NightlyOptions): Promise<string> {
  const run = await project.run(...prepareNightly(project, model, options), '--dry-run');
  const { items } = parseOutput<{ items: { kind: string; check: string }[] }>(run);
  return items
    .map(({ kind, check }) => `${kind} ${check}`)
    .sort()
    .join(', ');
}
