/**
 * Runs the hunt of a nightly run: random trials for the rest of the budget. It ends early after `item.finds` different
 * new failures; those known from earlier runs do not count.
 */

import { expecting, textsOf } from '../../../history/gaps/gap.ts';
import { NO_PEER_CONNECTED } from '../../../history/reasons/peers.ts';
import { because } from '../../../history/reasons/reason.ts';
import { NOTHING_MEASURED } from '../../../history/store/nightly-run.ts';
import { formatDuration } from '../../../reports/times.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { escapeToOneLine } from '../../../runtime/escape-invisible.ts';
import { pluralize } from '../../../runtime/text.ts';
import { isAlsoVacuous } from '../../../trial/verdict/sanitizer-reports.ts';
import { isSimulated } from '../../../world/name.ts';
import { isFailure } from '../../failure/failure.ts';
import { createExcuseTest } from '../../failure/grouping.ts';
import { createCutoffSignal, GRACE_MS } from '../../hunt/budget.ts';
import { formatHuntCommand } from '../../hunt/commands.ts';
import { runHunt } from '../../hunt/driver.ts';
import { listHuntGaps } from '../../hunt/gaps.ts';
import { HuntTally } from '../../hunt/hunt-tally.ts';
import { createLocalExecutor } from '../../hunt/seed-executor.ts';
import { computeSiteCoverage, describeAgeing, describeSiteCoverage } from '../../hunt/site-coverage.ts';
import { describeLeftOut, describeUntested, findOmissions } from '../../hunt/untested.ts';
import {
  describeNotSimulated,
  HARDLY_SERVED_MESSAGE,
  type HuntParts,
  NO_FAULT_MESSAGE,
  planHuntParts,
} from '../../hunt/worlds.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import { OVERTIME_MS } from '../../investigation/investigate.ts';
import { listUndecidedCrashes } from '../../investigation/keeper.ts';
import { compareCountedFirst, formatTrialName, isCounted } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import { buildBareResult, type ItemContext, type ItemResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import { HuntFinds } from './hunt-finds.ts';

/** Fewer seeds than this may all be inconclusive by chance. */
const TELLING_SEEDS_MIN = 3;
/** Time reserved for closing files after a hunt. */
const CLEANUP_MS = 500;

const LIMIT_NAMES = { time: 'hunt.time' };

/** Returns the hunt's own result. Those of its failures go to `onFound`. */
export async function runHuntItem(item: HuntItem, context: ItemContext): Promise<ItemResult[]> {
  const { runner, signal } = context;
  const isExcused = createExcuseTest(context.source);
  const tally = new HuntTally({ requested: item.asked, isExcused });
  const budgetMs = context.budgetMs - CLEANUP_MS;
  const cutoff = createCutoffSignal(budgetMs);
  const limits = {
    endsAt: performance.now() + budgetMs + OVERTIME_MS,
    studiesUntil: performance.now() + context.limitMs,
  };
  const planned = await planHuntParts(item.hunted, runner, {
    world: item.mayUseBothWorlds ? undefined : item.world,
    bugs: item.bugs,
    timeMs: item.timeMs,
    budgetMs,
    tally,
    signal: abortAfter(budgetMs + GRACE_MS, signal),
  });
  const examines = isExcused && true;
  const parts: HuntParts = {
    ...planned,
    main: { ...planned.main, examines },
    ...(planned.onProcesses && { onProcesses: { ...planned.onProcesses, examines } }),
  };
  const finds = new HuntFinds(item, { ...context, ...limits, parts, tally });
  let mainSeedCount = 1;
  await runHunt(parts, {
    from: item.seed,
    seedsMax: null,
    budgetMs,
    cutoff,
    tally,
    signal,
    createExecutor: (hunt) => context.createExecutor?.(hunt) ?? createLocalExecutor(hunt, runner),
    keepGoing: true,
    followUp: finds.keeper,
    onTrial({ seed, world }) {
      if (world === parts.main.world) mainSeedCount = Math.max(mainSeedCount, seed + 1 - item.seed);
    },
    onProgress: (part) =>
      context.onProgress(
        `${tally.describeCount()}, ${pluralize(finds.counts.new, 'new find')}${describeUntested(part, tally)}`,
      ),
  });
  await finds.keeper.catchUp();
  tally.interrupted = context.signal.aborted;
  // Each failure has a result of its own. So the hunt's result is fingerprinted only by a broken or unknown trial, or
  // by a fault that never took effect.
  for (const crash of listUndecidedCrashes(tally)) await finds.keepProblem(crash);
  const brokenOrUnknown = tally.brokenOrUnknown
    .filter((trial) => !isFailure(trial))
    // An experiment may have shown that a find which looked expected is not. That find accounts for its reruns.
    .filter((trial) => !finds.hasUnexpected || trial.purpose !== 'shrinking')
    .toSorted(compareCountedFirst);
  const problemTrial = brokenOrUnknown.find(({ outcome }) => outcome === 'broken') ?? brokenOrUnknown[0];
  const conclusiveFinds = [...tally.finds.keys()].filter((find) => !isAlsoVacuous(find));
  const tested = new Set([...tally.tested.keys(), ...conclusiveFinds.flatMap((find) => find.tested)]);
  // A short hunt may draw a fault only once, and miss. A matrix trial can show as well that it reaches the system.
  const testedBefore = (context.finished ?? [])
    .filter(({ kind, system, outcome }) => kind === 'trial' && system === item.system && outcome === 'pass')
    .flatMap((trial) => trial.tested?.slice(1) ?? []);
  tally.addEffectiveFaults(testedBefore);
  const neverEffective = tally.untested.filter((name) => !tested.has(name));
  // Known failures may be expected, and must not then hide that the hunt tested too little.
  const testedTooLittle = neverEffective.length > 0 || tally.hardlyServed || countVacuous(tally) === tally.trials;
  const isVacuous = finds.counts.known > 0 && finds.counts.new === 0 && testedTooLittle && !tally.interrupted;
  const outcome = problemTrial?.outcome ?? (isVacuous ? 'vacuous' : tally.outcome);
  const problemResult = problemTrial && (await finds.keepProblem(problemTrial));
  const [untested] = outcome === 'vacuous' ? neverEffective : [];
  const reason =
    problemTrial?.reasons[0] ?? (untested === undefined ? undefined : because('never-tested', { name: untested }));
  const { seeds, operations, virtualNs } = tally;
  // The run lists the faults and methods that none of its items tested.
  const omissions = listHuntGaps(parts, tally, LIMIT_NAMES, []).filter(
    ({ code }) => code !== 'faults' && code !== 'methods',
  );
  if (item.isTooShortToSimulate)
    omissions.push(expecting('items', [['the hunt in the simulator', 'it aims crashes at changes of files']]));
  const huntResult = {
    ...buildBareResult(item, outcome, describeHunt(parts, tally, finds, problemTrial)),
    ...(finds.areAllExpected &&
      reason === undefined &&
      !tally.interrupted &&
      outcome !== 'vacuous' && { isExpected: true }),
    fingerprint: reason === undefined ? null : fingerprintOfReason(outcome, reason, item.system),
    gaps: textsOf(tally.gaps.shared),
    omissions: textsOf(omissions),
    codedGaps: [...tally.gaps.shared, ...omissions],
    tested: [...tested],
    ...(tally.idleFaults.size > 0 && { idleFaults: [...tally.idleFaults.keys()] }),
    isTooShort: tally.outcome === 'vacuous' && seeds < TELLING_SEEDS_MIN && item.asked === undefined,
    trial: problemResult?.trial ?? null,
    report: problemResult?.report ?? null,
    again: formatHuntCommand(parts.main, item.seed, mainSeedCount),
    measures: {
      ...NOTHING_MEASURED,
      seeds,
      operations,
      virtualNs: isSimulated(parts.main) ? virtualNs : null,
    },
  };
  return [huntResult];
}

const countVacuous = ({ outcomes, finds }: HuntTally): number =>
  outcomes.vacuous + [...finds.keys()].filter(isCounted).filter(isAlsoVacuous).length;

function describeHunt(
  parts: HuntParts,
  tally: HuntTally,
  { counts }: HuntFinds,
  problemTrial: TrialSummary | undefined,
): string {
  const { trials, outcome, untested } = tally;
  const where =
    parts.onProcesses === undefined
      ? `${formatDuration(tally.virtualNs)} ${isSimulated(parts.main) ? 'of virtual time' : 'on processes'}`
      : `${tally.onProcesses} of them on processes and the others simulated`;
  const violations = [
    ...(counts.new > 0 ? [`${pluralize(counts.new, 'trial')} with a new failure`] : []),
    ...(counts.known > 0 ? [`${pluralize(counts.known, 'trial')} with a known failure`] : []),
  ];
  const found = violations.join(', and ') || 'no violation';
  const vacuous = countVacuous(tally) === 0 ? '' : `, ${countVacuous(tally)} vacuous`;
  const clauses = [`${tally.describeCount()}, ${where}: ${found}${vacuous}`];
  const sites = outcome === 'pass' ? computeSiteCoverage(parts.main, tally) : null;
  if (sites !== null) clauses.push(describeSiteCoverage(sites));
  const ageing = outcome === 'pass' && describeAgeing(tally);
  if (ageing) clauses.push(ageing);
  if (trials === 0 && !tally.interrupted) clauses.push('no trial ended within the budget');
  if (problemTrial !== undefined)
    clauses.push(`${formatTrialName(problemTrial)} ended ${problemTrial.outcome}: ${problemTrial.summary}`);
  if (outcome === 'vacuous' && untested.length > 0)
    clauses.push(`${untested.join(', ')} took effect in no trial that passed`);
  else if (outcome === 'vacuous' && tally.outcomes.pass > 0 && tally.lacksFault) clauses.push(NO_FAULT_MESSAGE);
  if (['pass', 'vacuous'].includes(outcome) && tally.peersConnected === false) clauses.push(NO_PEER_CONNECTED);
  if (outcome === 'pass' || (outcome === 'violation' && counts.new === 0))
    clauses.push(
      ...textsOf(listHuntGaps(parts, tally, LIMIT_NAMES)).map(escapeToOneLine),
      ...describeLeftOut(findOmissions(parts.main, tally).leftOut),
    );
  else if (parts.unsimulated !== undefined) clauses.push(describeNotSimulated(parts.unsimulated));
  if (tally.hardlyServed) clauses.push(HARDLY_SERVED_MESSAGE);
  if (tally.interrupted) clauses.push('interrupted');
  return clauses.join('; ');
}
