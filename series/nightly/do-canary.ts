/**
 * Canaries are known bugs that a specified check must catch. If one is missed, part of the harness is not working and a green night would
 * mean nothing. The outcome is then broken, not a violation.
 */

import { because } from '../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../history/store/night-records.ts';
import { plural } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-word.ts';
import { runTrial } from '../../trial/run.ts';
import { hunt } from '../hunt/hunt.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import type { ItemContext } from './item-context.ts';
import { canaryName, canarySpec } from './make-items.ts';
import type { CanaryItem } from './plan.ts';
import { discardTrial } from './retention.ts';
import { commandOf, resultOfTrial, targetWords } from './trial-result.ts';
import type { ItemResult } from './worker-messages.ts';

const VIRTUAL_MS = 5000;

export function doCanary(item: CanaryItem, doing: ItemContext): Promise<ItemResult> {
  const { world, faults } = item.canary;
  return world === 'simulator' && faults === undefined ? byHunting(item, doing) : byTrials(item, doing);
}

/** Hunts for the canary. If it is meant to test the history checker, invariant checks are turned off. */
async function byHunting(item: CanaryItem, { hunters, signal, progress }: ItemContext): Promise<ItemResult> {
  const { bug, by, time = VIRTUAL_MS } = item.canary;
  const began = performance.now();
  let [seeds, operations, virtualNs, others] = [0, 0, 0, 0];
  while (seeds < item.tries && !signal.aborted) {
    const result = await hunt(hunters(), {
      hunted: item.hunted,
      bugs: bug === undefined ? [] : [bug],
      from: item.seed + seeds,
      seedsMax: item.tries - seeds,
      budgetMs: null,
      timeMs: time,
      keepGoing: false,
      invariants: by !== 'linearizability',
      signal,
      onProgress: (totals) => progress(plural(seeds + totals.seeds, 'seed')),
    });
    seeds += Math.max(1, result.seeds);
    operations += result.operations;
    virtualNs += result.virtualNs;
    const find = result.finds.find(({ oracle }) => oracle?.violation === by);
    others += result.finds.length;
    if (find === undefined) continue;
    const detectedMs = performance.now() - began;
    return {
      ...named(item, { seeds, operations, virtualNs, detectedMs }),
      outcome: 'pass',
      sentence: `caught after ${(detectedMs / 1000).toFixed(1)} s by ${describe(find.oracle?.invariant ?? null, by)}, seed ${find.seed}`,
    };
  }
  const measures = { seeds, operations, virtualNs, detectedMs: null };
  return signal.aborted
    ? stopped(item, measures, `it was looked for in ${seeds} seeds`)
    : missed(
        item,
        measures,
        `${seeds} seeds`,
        others === 0 ? null : `it was caught only by other checks, ${others} times`,
      );
}

function describe(invariant: string | null, by: string): string {
  return invariant === null ? by : `${by} ${invariant}`;
}

async function byTrials(item: CanaryItem, doing: ItemContext): Promise<ItemResult> {
  const { store, signal } = doing;
  const { by } = item.canary;
  const began = performance.now();
  let [operations, attempt] = [0, 0];
  let last: ItemResult | null = null;
  for (; attempt < item.tries && !signal.aborted; attempt++) {
    const spec = canarySpec(item, attempt);
    doing.progress(`try ${attempt + 1}`);
    const trial = await runTrial(spec, { store, signal, failFast: by === 'linearizability' });
    operations += trial.verdict.statistics.operations;
    const caught = trial.verdict.anomalies.some(({ violation }) => violation === by);
    if (!caught) {
      // Prefer an earlier complete attempt to an interrupted one.
      if (last === null || !trial.interrupted)
        last = resultOfTrial({ id: item.id, title: item.title, again: commandOf(spec) }, trial, doing);
      continue;
    }
    // A caught canary is expected, so its trial is not kept as a failure.
    discardTrial(store, trial.id);
    const detectedMs = performance.now() - began;
    return {
      ...named(item, { seeds: 0, operations, virtualNs: null, detectedMs }),
      outcome: 'pass',
      sentence: `caught after ${(detectedMs / 1000).toFixed(1)} s by ${by}, on try ${attempt + 1}`,
      again: commandOf(spec),
    };
  }
  const measures = { seeds: 0, operations, virtualNs: null, detectedMs: null };
  const said = last === null ? null : `the last one says: ${last.sentence}`;
  const failed = signal.aborted
    ? stopped(item, measures, said ?? 'no try came to its end')
    : missed(item, measures, `${attempt} trials`, said);
  if (last === null) return failed;
  const { trial, report, bundle, again } = last;
  return { ...failed, trial, report, bundle, again };
}

type Measured = Pick<typeof NOTHING_MEASURED, 'seeds' | 'operations' | 'virtualNs' | 'detectedMs'>;

function named({ id, title, seed, canary, hunted, tries }: CanaryItem, measured: Measured) {
  return {
    id,
    title,
    fingerprint: null,
    trial: null,
    seed,
    report: null,
    bundle: null,
    again:
      canary.world === 'simulator'
        ? ordealCommand(
            'hunt',
            ...targetWords(hunted),
            ...(canary.bug === undefined ? [] : ['--bug', canary.bug]),
            '--from',
            seed,
            '--seeds',
            tries,
          )
        : null,
    measures: { ...NOTHING_MEASURED, ...measured },
  } as const;
}

function missed(item: CanaryItem, measured: Measured, tried: string, note: string | null): ItemResult {
  const { bug, by, world } = item.canary;
  const cause =
    bug === undefined
      ? 'either a checker is broken, or the system no longer fails'
      : 'either a checker is broken, or a change to the replica hides this bug';
  return {
    ...named(item, measured),
    outcome: 'broken',
    sentence:
      `${whatIs(item)} was NOT caught by ${by} in ${tried}, so this night's passes cannot be trusted: ` +
      `${note ?? cause}`,
    fingerprint: fingerprintOfReason(
      'broken',
      because('canary-missed', { name: canaryName(item.canary), cause: `${by} (${world})` }),
      item.system,
    ),
  };
}

/** Builds the result of a canary that was stopped early. night.ts decides whether an interrupt or the budget stopped it. */
function stopped(item: CanaryItem, measured: Measured, note: string): ItemResult {
  const sentence = `stopped before ${whatIs(item)} was caught by ${item.canary.by}: ${note}`;
  return { ...named(item, measured), outcome: 'unknown', sentence, fingerprint: null };
}

function whatIs({ canary }: CanaryItem): string {
  return `${canary.bug === undefined ? 'the failure of' : 'the planted bug'} ${canaryName(canary)}`;
}
