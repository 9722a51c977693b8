/**
 * Runs a night's planned items within the budget: in sequence on this machine, or on a queue. The night continues even if an item
 * crashes. Results are written as they arrive, so they survive if the night itself is killed.
 */

import { hostname } from 'node:os';
import { NIGHT_ITEMS_MAX, type Night, type NightItem } from '../../history/store/night-records.ts';
import { ordealVersion } from '../../runtime/compiled.ts';
import { projectCommit, provenance } from '../../trial/provenance.ts';
import { type Runner, withRunner } from '../runner.ts';
import { doItem } from './do-item.ts';
import type { ItemOptions, ItemResult, Places } from './item.ts';
import { type Plan, type Shard, unrun } from './plan.ts';
import type { PlanItem } from './plan-item.ts';

/** Runs items on other machines. An item must begin within its `budgetMs`. If nobody runs it, the result is a sentence that says why. */
export interface Remote {
  run(item: PlanItem, options: ItemOptions): Promise<readonly ItemResult[] | string>;
}

export interface NightOptions {
  readonly remote?: Remote | undefined;
  readonly id: string;
  /** The shard to run, or null for the whole night. `plan` holds only this shard's items. */
  readonly shard: Shard | null;
  /** The configuration file that the plan came from; null if it uses the defaults. */
  readonly config: string | null;
  /** Overrides the systems named in the configuration. */
  readonly own?: Pick<Night, 'system' | 'node' | 'workload'>;
  readonly places: Places;
  readonly signal: AbortSignal;
  /** Called after every change, and a last time when the night ends. */
  readonly onChange: (night: Night) => void;
  readonly onProgress: (item: NightItem, text: string) => void;
}

/** An item may run this far past the end of the budget before it is stopped. */
const OVERTIME_MS = 15_000;
/** A hunt does not start with less time than this. */
const HUNT_MS_MIN = 1000;
const SENTENCE_CHARS_MAX = 3000;

/** Runs a plan and resolves with the night's record, even if items failed. */
export async function runNight(plan: Plan, options: NightOptions): Promise<Night> {
  const { shard, signal, onChange } = options;
  const budgetMs = Math.round(plan.budgetMs / (shard?.count ?? 1));
  const deadline = performance.now() + budgetMs;
  const items = new Map<string, NightItem>(plan.items.map((item) => [item.id, unrun(item, shard)]));
  const commit = projectCommit() ?? provenance().commit;
  let night: Night = {
    format: 'ordeal-night 1',
    id: options.id,
    date: plan.date,
    shard,
    plan: plan.hash,
    version: ordealVersion(),
    commit,
    host: hostname(),
    bugs: [...plan.bugs],
    budgetMs,
    config: options.config,
    ...options.own,
    ...(plan.unplanned.length > 0 && { unplanned: plan.unplanned.slice(0, NIGHT_ITEMS_MAX) }),
    startedAt: Date.now(),
    endedAt: null,
    interrupted: false,
    items: [],
  };
  const publish = (change: Partial<Night> = {}): void => {
    night = { ...night, ...change, items: [...items.values()] };
    onChange(night);
  };
  const set = (id: string, change: Partial<NightItem>): void => {
    const before = items.get(id);
    if (before !== undefined) items.set(id, { ...before, ...change });
  };

  const running: Running = {
    leftMs: () => deadline - performance.now(),
    huntMs: budgetMs * (plan.items.find((item) => item.kind === 'hunt')?.share ?? 0),
    drop: ({ id }) => items.delete(id),
    skip: ({ id }, reason) =>
      set(id, { state: 'not-run', sentence: `not run: ${reason}`.slice(0, SENTENCE_CHARS_MAX) }),
    begin({ id }) {
      set(id, { state: 'running', startedAt: Date.now(), sentence: 'running' });
      publish();
      return {
        places: { ...options.places, date: plan.date },
        signal,
        onProgress: (text) => options.onProgress(items.get(id) as NightItem, text),
      };
    },
    end(planned, results, wallMs) {
      for (const result of results) {
        if (!items.has(result.id)) items.set(result.id, { ...unrun(planned, shard), startedAt: Date.now() });
        set(result.id, { wallMs: result.id === planned.id ? wallMs : null, ...result, state: 'done' });
      }
      publish();
    },
  };

  publish();
  await (options.remote
    ? runRemotely(plan, running, signal, options.remote)
    : withRunner({}, (runner) => runHere(plan, running, signal, runner)));
  publish({ endedAt: Date.now(), interrupted: signal.aborted });
  return night;
}

/** A night's clock, and the changes to its record. */
interface Running {
  leftMs(): number;
  /** The time that spare trials must leave to the hunt. */
  readonly huntMs: number;
  drop(item: PlanItem): void;
  skip(item: PlanItem, reason: string): void;
  begin(item: PlanItem): Omit<ItemOptions, 'budgetMs' | 'limitMs'>;
  end(item: PlanItem, results: readonly ItemResult[], wallMs: number): void;
}

const isSpare = (item: PlanItem): boolean => item.kind === 'trial' && item.isSpare;
const INTERRUPTED = 'the night was interrupted before this item started';

async function runHere(
  { items, definitions }: Plan,
  night: Running,
  signal: AbortSignal,
  runner: Runner,
): Promise<void> {
  /** How long each check took last time. */
  const tookMs = new Map<string, number>();
  for (const planned of items) {
    const left = night.leftMs();
    if (isSpare(planned) && left < night.huntMs + Math.max(planned.estimateMs, tookMs.get(planned.check) ?? 0)) {
      night.drop(planned);
      continue;
    }
    const reason = signal.aborted ? INTERRUPTED : noTimeFor(planned, left);
    if (reason !== null) {
      night.skip(planned, reason);
      continue;
    }
    const limitMs = Math.min(planned.limitMs, left + OVERTIME_MS);
    const results = await doItem(planned, { ...night.begin(planned), runner, definitions, budgetMs: left, limitMs });
    const wallMs = Math.round(left - night.leftMs());
    tookMs.set(planned.check, wallMs);
    night.end(planned, results, wallMs);
  }
}

/** Hands out all items at once. Then all workers hunt for the rest of the budget. */
async function runRemotely({ items }: Plan, night: Running, signal: AbortSignal, remote: Remote): Promise<void> {
  const run = async (planned: PlanItem): Promise<void> => {
    const left = night.leftMs();
    const budgetMs = isSpare(planned) ? left - night.huntMs - planned.estimateMs : left;
    const reason = signal.aborted ? INTERRUPTED : noTimeFor(planned, left);
    const done =
      reason ?? (await remote.run(planned, { ...night.begin(planned), budgetMs, limitMs: left + OVERTIME_MS }));
    if (typeof done !== 'string') night.end(planned, done, Math.round(left - night.leftMs()));
    else if (isSpare(planned) && night.huntMs > 0) night.drop(planned);
    else night.skip(planned, signal.aborted ? 'the night was interrupted' : done);
  };
  await Promise.all(items.filter(({ kind }) => kind !== 'hunt').map(run));
  await Promise.all(items.filter(({ kind }) => kind === 'hunt').map(run));
}

/** Returns the reason to skip an item for lack of time, or null if it can start. Canaries always run. */
function noTimeFor(item: PlanItem, leftMs: number): string | null {
  const needed =
    item.kind === 'hunt' ? HUNT_MS_MIN : item.kind === 'canary' ? Number.NEGATIVE_INFINITY : item.estimateMs;
  if (leftMs >= needed) return null;
  return `not enough time: ${Math.max(0, Math.floor(leftMs / 1000))} s left, about ${Math.ceil(needed / 1000)} s needed`;
}
