/**
 * Runs a canary of a nightly run: a known bug that a specified check (`canary.by`) must catch. If it is missed, part of
 * the harness is not working, and the run's passes would mean nothing. The outcome is then broken, not a violation. In
 * a result, `again` is the command that reruns the item.
 */

import { because } from '../../../history/reasons/reason.ts';
import { type Measurements, NOTHING_MEASURED } from '../../../history/store/nightly-run.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { pluralize } from '../../../runtime/text.ts';
import { formatRunCommand } from '../../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { describeOracle, type Oracle } from '../../../trial/verdict/oracle.ts';
import { isSimulated } from '../../../world/name.ts';
import { formatHuntCommand } from '../../hunt/commands.ts';
import { runHunt } from '../../hunt/driver.ts';
import { HuntTally } from '../../hunt/hunt-tally.ts';
import { createLocalExecutor } from '../../hunt/seed-executor.ts';
import { planHuntParts } from '../../hunt/worlds.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import { formatTrialName } from '../../purposes.ts';
import { runSeries } from '../../series.ts';
import type { TrialSummary } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import { buildCanarySpec, formatCanaryName } from '../build-items.ts';
import { buildBareResult, type ItemContext, type ItemResult } from '../item.ts';
import type { CanaryItem } from '../plan-item.ts';
import { exportTrialResult } from '../trial-result.ts';

export function runCanaryItem(item: CanaryItem, context: ItemContext): Promise<ItemResult> {
  const { world, faults } = item.canary;
  return isSimulated({ world }) && faults === undefined ? huntForCanary(item, context) : runCanaryTrials(item, context);
}

/** Hunts for the canary. If it is meant to test the history checker, invariant checks are turned off. */
async function huntForCanary(item: CanaryItem, { runner, signal, onProgress }: ItemContext): Promise<ItemResult> {
  const { by: expectedCheck, bug } = item.canary;
  const target = { ...item.hunted, check: { invariants: expectedCheck !== 'linearizability' } };
  const bugs = bug === undefined ? [] : [bug];
  const tally = new HuntTally();
  const options = { world: item.canary.world, bugs, timeMs: item.canary.time ?? null, tally, signal };
  const parts = await planHuntParts(target, runner, options);
  const catchesCanary = ({ oracle }: TrialSummary): boolean => oracle?.violation === expectedCheck;
  const limits = { from: item.seed, seedsMax: item.tries, tally, endsAt: catchesCanary, signal };
  await runHunt(parts, {
    ...limits,
    createExecutor: (hunt) => createLocalExecutor(hunt, runner),
    onProgress: () => onProgress(pluralize(tally.trials, 'seed')),
  });
  const { trials: seeds, operations, virtualNs, finds } = tally;
  const find = [...finds.keys()].find(catchesCanary);
  const measures = { seeds, operations, virtualNs, detectedMs: find === undefined ? null : tally.effort.wallMs };
  const rerunCommand = formatHuntCommand(parts.main, item.seed, item.tries);
  if (find !== undefined)
    return {
      ...buildCaughtResult(item, measures, `${describeOracle(find.oracle as Oracle)}, ${formatTrialName(find)}`),
      again: rerunCommand,
    };
  if (signal.aborted)
    return { ...buildStoppedResult(item, measures, `it was looked for in ${seeds} seeds`), again: rerunCommand };
  const note =
    finds.size > 0 ? `it was caught only by other checks, ${finds.size} times` : tally.brokenOrUnknown[0]?.summary;
  return { ...buildMissedResult(item, measures, `${seeds} seeds`, note ?? null), again: rerunCommand };
}

/** Runs the canary's fixed spec with successive seeds, until the specified check catches it. */
async function runCanaryTrials(item: CanaryItem, context: ItemContext): Promise<ItemResult> {
  const { runner, store: database, signal } = context;
  const { by: expectedCheck, world } = item.canary;
  const tally = new Tally();
  const runs: TrialSummary[] = [];
  function* specs(): Generator<CompleteSpec> {
    for (let attempt = 0; attempt < item.tries; attempt++) {
      context.onProgress(`trial ${attempt + 1}`);
      yield buildCanarySpec(item, attempt);
    }
  }
  const catchesCanary = ({ stored }: TrialSummary): boolean =>
    stored !== undefined &&
    parseStoredVerdict(database.getTrial(stored.id)).anomalies.some(({ violation }) => violation === expectedCheck);
  const executor = runner.executor(world, {
    purpose: 'single',
    store: database,
    failFast: expectedCheck === 'linearizability',
  });
  await runSeries(specs(), executor, { tally, signal, endsAt: catchesCanary, onTrial: (run) => runs.push(run) });
  const measures = { seeds: 0, operations: tally.operations, virtualNs: null, detectedMs: null };
  // Prefer an earlier complete attempt to an interrupted one.
  const run = runs.find(catchesCanary) ?? runs.findLast(({ stored }) => !stored?.interrupted) ?? runs.at(-1);
  const rerunCommand = formatRunCommand(buildCanarySpec(item, (run?.seed ?? item.seed) - item.seed));
  if (run?.stored !== undefined && catchesCanary(run)) {
    // A caught canary is expected, so its trial is not kept as a failure.
    discardTrials(database, [run.stored.id]);
    return {
      ...buildCaughtResult(
        item,
        { ...measures, detectedMs: tally.effort.wallMs },
        `${expectedCheck}, in trial ${tally.trials}`,
      ),
      again: rerunCommand,
    };
  }
  const lastResult = run?.stored && exportTrialResult({ ...item, again: rerunCommand }, run.stored, context);
  const lastTrialNote = run === undefined ? null : `the last one says: ${lastResult?.sentence ?? run.summary}`;
  const failed = signal.aborted
    ? buildStoppedResult(item, measures, lastTrialNote ?? 'no try came to its end')
    : buildMissedResult(item, measures, `${tally.trials} trials`, lastTrialNote);
  return lastResult === undefined
    ? { ...failed, again: rerunCommand }
    : {
        ...failed,
        trial: lastResult.trial,
        report: lastResult.report,
        bundle: lastResult.bundle,
        again: lastResult.again,
      };
}

type CanaryMeasures = Pick<Measurements, 'seeds' | 'operations' | 'virtualNs' | 'detectedMs'>;

function buildResult(item: CanaryItem, measured: CanaryMeasures, outcome: TrialOutcome, sentence: string): ItemResult {
  return { ...buildBareResult(item, outcome, sentence), measures: { ...NOTHING_MEASURED, ...measured } };
}

function buildCaughtResult(item: CanaryItem, measured: CanaryMeasures, caughtBy: string): ItemResult {
  return buildResult(
    item,
    measured,
    'pass',
    `caught after ${((measured.detectedMs ?? 0) / 1000).toFixed(1)} s by ${caughtBy}`,
  );
}

function buildMissedResult(item: CanaryItem, measured: CanaryMeasures, tried: string, note: string | null): ItemResult {
  const { bug, by: expectedCheck, world } = item.canary;
  const cause =
    bug === undefined
      ? 'either a checker is broken, or the system no longer fails'
      : 'either a checker is broken, or a change to the replica hides this bug';
  const sentence = `${describeCanary(item)} was NOT caught by ${expectedCheck} in ${tried}, so this nightly run's passes cannot be trusted: ${note ?? cause}`;
  return {
    ...buildResult(item, measured, 'broken', sentence),
    fingerprint: fingerprintOfReason(
      'broken',
      because('canary-missed', { name: formatCanaryName(item.canary), cause: `${expectedCheck} (${world})` }),
      item.system,
    ),
  };
}

/** A canary that ran out of time counts as missed. The sentence goes into the failure id, so keep its words. */
function buildStoppedResult(item: CanaryItem, measured: CanaryMeasures, note: string): ItemResult {
  const sentence = `stopped before ${describeCanary(item)} was caught by ${item.canary.by}: ${note}`;
  return {
    ...buildResult(item, measured, 'broken', sentence),
    fingerprint: fingerprintOfReason('broken', because('other', { cause: sentence }), item.system),
  };
}

function describeCanary({ canary }: CanaryItem): string {
  return `${canary.bug === undefined ? 'the failure of' : 'the planted bug'} ${formatCanaryName(canary)}`;
}
