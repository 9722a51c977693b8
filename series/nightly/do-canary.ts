/**
 * Canaries are known bugs that a specified check must catch. If one is missed, part of the harness is not working and a
 * green night would mean nothing. The outcome is then broken, not a violation.
 */

import { because } from '../../history/reasons/reason.ts';
import { type Measurements, NOTHING_MEASURED } from '../../history/store/nightly-run.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { plural } from '../../reports/wording.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { runHunt } from '../hunt/driver.ts';
import { formatHuntCommand } from '../hunt/hunt.ts';
import { createLocalExecutor } from '../hunt/hunters.ts';
import { planHuntParts } from '../hunt/worlds.ts';
import { formatTrialName } from '../purposes.ts';
import { runSeries } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { fingerprintOfReason } from './fingerprint.ts';
import { bareResult, type ItemContext, type ItemResult } from './item.ts';
import { canaryName, canarySpec } from './make-items.ts';
import type { CanaryItem } from './plan-item.ts';
import { resultOfTrial } from './trial-result.ts';

export function doCanary(item: CanaryItem, doing: ItemContext): Promise<ItemResult> {
  const { world, faults } = item.canary;
  return traitsOf({ world }).isDeterministic && faults === undefined ? byHunting(item, doing) : byTrials(item, doing);
}

/** Hunts for the canary. If it is meant to test the history checker, invariant checks are turned off. */
async function byHunting(item: CanaryItem, { runner, signal, onProgress }: ItemContext): Promise<ItemResult> {
  const { by, bug } = item.canary;
  const hunted = { ...item.hunted, check: { invariants: by !== 'linearizability' } };
  const bugs = bug === undefined ? [] : [bug];
  const tally = new Tally();
  const options = { world: item.canary.world, bugs, timeMs: item.canary.time ?? null, tally, signal };
  const parts = await planHuntParts(hunted, runner, options);
  const endsAt = ({ oracle }: TrialSummary): boolean => oracle?.violation === by;
  const limits = { from: item.seed, seedsMax: item.tries, tally, endsAt, signal };
  await runHunt(parts, {
    ...limits,
    hunters: (hunt) => createLocalExecutor(hunt, runner),
    onProgress: () => onProgress(plural(tally.trials, 'seed')),
  });
  const { trials: seeds, operations, virtualNs, finds } = tally;
  const find = [...finds.keys()].find(endsAt);
  const measures = { seeds, operations, virtualNs, detectedMs: find === undefined ? null : tally.effort.wallMs };
  const again = formatHuntCommand(parts.main, item.seed, item.tries);
  if (find !== undefined)
    return { ...caught(item, measures, `${describeOracle(find.oracle as Oracle)}, ${formatTrialName(find)}`), again };
  if (signal.aborted) return { ...stopped(item, measures, `it was looked for in ${seeds} seeds`), again };
  const note = finds.size > 0 ? `it was caught only by other checks, ${finds.size} times` : tally.spoiled[0]?.summary;
  return { ...missed(item, measures, `${seeds} seeds`, note ?? null), again };
}

async function byTrials(item: CanaryItem, doing: ItemContext): Promise<ItemResult> {
  const { runner, store, signal } = doing;
  const { by, world } = item.canary;
  const tally = new Tally();
  const runs: TrialSummary[] = [];
  function* specs(): Generator<CompleteSpec> {
    for (let attempt = 0; attempt < item.tries; attempt++) {
      doing.onProgress(`try ${attempt + 1}`);
      yield canarySpec(item, attempt);
    }
  }
  const endsAt = ({ stored }: TrialSummary): boolean =>
    stored !== undefined &&
    parseStoredVerdict(store.getTrial(stored.id)).anomalies.some(({ violation }) => violation === by);
  const executor = runner.executor(world, { purpose: 'single', store, failFast: by === 'linearizability' });
  await runSeries(specs(), executor, { tally, signal, endsAt, onTrial: (run) => runs.push(run) });
  const measures = { seeds: 0, operations: tally.operations, virtualNs: null, detectedMs: null };
  // Prefer an earlier complete attempt to an interrupted one.
  const run = runs.find(endsAt) ?? runs.findLast(({ stored }) => !stored?.interrupted) ?? runs.at(-1);
  const again = formatRunCommand(canarySpec(item, (run?.seed ?? item.seed) - item.seed));
  if (run?.stored !== undefined && endsAt(run)) {
    // A caught canary is expected, so its trial is not kept as a failure.
    discardTrials(store, [run.stored.id]);
    return {
      ...caught(item, { ...measures, detectedMs: tally.effort.wallMs }, `${by}, on try ${tally.trials}`),
      again,
    };
  }
  const last = run?.stored && resultOfTrial({ ...item, again }, run.stored, doing);
  const said = run === undefined ? null : `the last one says: ${last?.sentence ?? run.summary}`;
  const failed = signal.aborted
    ? stopped(item, measures, said ?? 'no try came to its end')
    : missed(item, measures, `${tally.trials} trials`, said);
  return last === undefined
    ? { ...failed, again }
    : { ...failed, trial: last.trial, report: last.report, bundle: last.bundle, again: last.again };
}

type Measured = Pick<Measurements, 'seeds' | 'operations' | 'virtualNs' | 'detectedMs'>;

function resultOf(item: CanaryItem, measured: Measured, outcome: TrialOutcome, sentence: string): ItemResult {
  return { ...bareResult(item, outcome, sentence), measures: { ...NOTHING_MEASURED, ...measured } };
}

function caught(item: CanaryItem, measured: Measured, how: string): ItemResult {
  return resultOf(item, measured, 'pass', `caught after ${((measured.detectedMs ?? 0) / 1000).toFixed(1)} s by ${how}`);
}

function missed(item: CanaryItem, measured: Measured, tried: string, note: string | null): ItemResult {
  const { bug, by, world } = item.canary;
  const cause =
    bug === undefined
      ? 'either a checker is broken, or the system no longer fails'
      : 'either a checker is broken, or a change to the replica hides this bug';
  const sentence = `${whatIs(item)} was NOT caught by ${by} in ${tried}, so this night's passes cannot be trusted: ${note ?? cause}`;
  return {
    ...resultOf(item, measured, 'broken', sentence),
    fingerprint: fingerprintOfReason(
      'broken',
      because('canary-missed', { name: canaryName(item.canary), cause: `${by} (${world})` }),
      item.system,
    ),
  };
}

/** A canary that ran out of time counts as missed. */
function stopped(item: CanaryItem, measured: Measured, note: string): ItemResult {
  const sentence = `stopped before ${whatIs(item)} was caught by ${item.canary.by}: ${note}`;
  return {
    ...resultOf(item, measured, 'broken', sentence),
    fingerprint: fingerprintOfReason('broken', because('other', { cause: sentence }), item.system),
  };
}

function whatIs({ canary }: CanaryItem): string {
  return `${canary.bug === undefined ? 'the failure of' : 'the planted bug'} ${canaryName(canary)}`;
}
