/**
 * Shrinks a failing simulated trial. It tries smaller specs (passes.ts), one change at a time, and keeps each that
 * still shows the same failure, until no change works. Lists use delta debugging (Zeller and Hildebrandt,
 * "Simplifying and Isolating Failure-Inducing Input", 2002).
 *
 * Each random draw depends only on the seed and on what it is for, so removing one event leaves the others unchanged,
 * and small changes usually preserve the failure. That does not hold for simulated servers, which have their own search
 * in servers/.
 */

import { withOriginal } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { keysOf } from '../../workload/operation-kinds.ts';
import { type FailureSignature, isSameFailure, opensWithFailure } from '../identity/identity.ts';
import type { FailureRate } from '../repro/certainty.ts';
import type { Runner } from '../runner.ts';
import type { ExecutionDetails, TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { SHRINK_PASSES } from './passes.ts';
import { shrinksToScript } from './servers/freeze.ts';
import { measureNearbyRate, type ShrinkSearch, searchInSteps } from './servers/search.ts';

export interface ShrinkOptions extends FailureSignature {
  readonly runner: Pick<Runner, 'run'>;
  /** The tally of the command that found the failure, if there is one. */
  readonly tally?: Tally;
  /** Wall time after which the smallest spec so far is returned. */
  readonly budgetMs: number;
  /** A run of the spec that was just made. For servers, it saves the first run. */
  readonly failed?: TrialSummary;
  /** For servers: also measures how often the trials near the result fail. That may take longer than the search. */
  readonly measuresRate?: boolean;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  readonly signal?: AbortSignal;
}

export interface ShrinkProgress {
  readonly tried: number;
  readonly kept: number;
  readonly size: TrialSize;
  /** The name of the current pass. */
  readonly trying: string;
}

/** A trial's size, used to show how much it was shrunk. */
export interface TrialSize {
  /** The number of client operations, without Ordeal's own probes and final reads. */
  readonly operations: number;
  /** The number of scheduled faults. */
  readonly faults: number;
  readonly nodes: number;
  readonly clients: number;
  readonly keys: number;
  readonly virtualMs: number;
}

export interface ShrinkResult {
  readonly spec: CompleteSpec;
  readonly traceHash: string | null;
  readonly answersDigest?: string | undefined;
  readonly before: TrialSize;
  readonly after: TrialSize;
  readonly tried: number;
  readonly kept: number;
  /** True if nothing more could be removed; false if time ran out first. */
  readonly minimal: boolean;
  /** For servers: how often the trials near the result fail like it. */
  readonly nearby?: FailureRate;
}

/** For servers, the search gets this share of the budget. The rest is for measuring how often nearby seeds fail. */
const SEARCH_SHARE = 0.85;

export function sizeOf(
  spec: CompleteSpec,
  { mainOperations = 0, virtualNs }: Pick<TrialSummary, 'mainOperations' | 'virtualNs'>,
): TrialSize {
  const { script } = spec;
  return {
    operations: mainOperations,
    faults: spec.schedule.length,
    nodes: spec.nodes + spec.spares,
    clients: script ? new Set(script.map(({ client }) => client)).size : spec.clients,
    keys: script ? new Set(script.flatMap(keysOf)).size : spec.keys,
    virtualMs: Math.round(virtualNs / 1e6),
  };
}

/**
 * Shrinks the spec of a simulated trial. Returns null if the original spec does not show the given failure, or was
 * stopped.
 */
export async function shrinkSpec(spec: CompleteSpec, options: ShrinkOptions): Promise<ShrinkResult | null> {
  const { runner, signal, tally = new Tally() } = options;
  const startedAt = performance.now();
  const hasUsedBudgetShare = (share: number) =>
    performance.now() > startedAt + share * options.budgetMs || (signal?.aborted ?? false);
  const run = (trialSpec: CompleteSpec) =>
    runner.run(trialSpec, { purpose: 'shrinking', tally, signal, withExecution: true });
  const first = options.failed?.frozen ? options.failed : await run(spec);
  if (first === null || !isSameFailure(first, options)) return null;
  const symptoms = options.symptoms ?? first.symptoms;
  // Another symptom of the same trial may be another bug. Servers get too few runs to insist on the first.
  const failure = { oracle: first.oracle, symptoms: shrinksToScript(spec) ? symptoms : symptoms?.slice(0, 1) };
  const measuresRate = options.measuresRate && trialTraits(spec).simulatesServers;
  let tried = 0;
  let kept = 0;
  const search = {
    best: { spec, trial: first },
    isOver: () => hasUsedBudgetShare(measuresRate ? SEARCH_SHARE : 1),
    async attempt(proposed, trying): Promise<boolean> {
      options.onProgress?.({ tried, kept, size: sizeOf(search.best.spec, search.best.trial), trying });
      tried++;
      const candidate = parseSpecOrNull(proposed);
      const trial = candidate && (await run(candidate));
      if (candidate === null || trial === null || !opensWithFailure(trial, failure)) return false;
      search.best = { spec: candidate, trial };
      kept++;
      return true;
    },
  } satisfies ShrinkSearch;
  await (shrinksToScript(spec) ? searchInSteps(search) : searchInPasses(search));
  const { best } = search;
  return {
    spec: kept === 0 ? spec : withOriginal(best.spec, spec),
    traceHash: best.trial.traceHash,
    answersDigest: best.trial.answersDigest,
    before: sizeOf(spec, first),
    after: sizeOf(best.spec, best.trial),
    tried,
    kept,
    minimal: !search.isOver(),
    ...(measuresRate && {
      nearby: await measureNearbyRate(best, async (trialSpec) => (hasUsedBudgetShare(1) ? null : run(trialSpec))),
    }),
  };
}

async function searchInPasses(search: ShrinkSearch): Promise<void> {
  for (let changed = true; changed && !search.isOver(); ) {
    changed = false;
    for (const pass of SHRINK_PASSES) {
      const candidates = pass.begin(search.best.spec, search.best.trial.execution as ExecutionDetails);
      // The pass needs to know whether its last candidate was accepted, so that it can continue from there.
      let accepted = false;
      for (let step = candidates.next(); !step.done && !search.isOver(); step = candidates.next(accepted)) {
        accepted = await search.attempt(step.value, pass.name);
        changed ||= accepted;
      }
    }
  }
}

function parseSpecOrNull(candidate: unknown): CompleteSpec | null {
  try {
    return parseSpec(candidate);
  } catch {
    return null;
  }
}
