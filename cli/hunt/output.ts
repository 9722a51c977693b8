/**
 * Formats the results of `ordeal hunt`: as text, as one row per planted bug, or as JSON. A hunt runs one trial per
 * seed. It has a `main` part, and may have a second part on real processes after a simulated one.
 */

import { type Gap, listMissing, textsOf } from '../../history/gaps/gap.ts';
import { stablePartsOf } from '../../history/reasons/failure-id.ts';
import { INDEPENDENT_NODES, NO_PEER_CONNECTED } from '../../history/reasons/peers.ts';
import { appendTestedSystem, describeTestedSystem } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { describeNeeds } from '../../reports/trial/sentence/blame.ts';
import { describeRefusedCalls } from '../../reports/trial/sentence/refused-calls.ts';
import { NO_SHAPES_ADVICE } from '../../reports/trial/sentence/shapes.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { pluralize, truncate } from '../../runtime/text.ts';
import { describeFailure } from '../../series/describe-failure.ts';
import { formatSeedRerun } from '../../series/hunt/commands.ts';
import { metUnstatedLimit } from '../../series/hunt/first-shapes.ts';
import { listHuntGaps } from '../../series/hunt/gaps.ts';
import { type Hunt, isSlow } from '../../series/hunt/hunt.ts';
import type { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { computeStandardCoverage } from '../../series/hunt/search/standard-coverage.ts';
import type { HuntLimits } from '../../series/hunt/seeds.ts';
import {
  computeSiteCoverage,
  describeAgeing,
  describeSiteCoverage,
  listSites,
} from '../../series/hunt/site-coverage.ts';
import { findOmissions } from '../../series/hunt/untested.ts';
import {
  describeNotSimulated,
  HARDLY_SERVED_MESSAGE,
  type HuntParts,
  huntPartOf,
  NO_FAULT_MESSAGE,
} from '../../series/hunt/worlds.ts';
import type { KeptTrial } from '../../series/import-bundle.ts';
import type { Find, ShrunkFind } from '../../series/investigation/find.ts';
import type { FindGroup } from '../../series/investigation/groups.ts';
import { NOT_REPRODUCED_MESSAGE } from '../../series/investigation/stages/record.ts';
import { compareCountedFirst, formatTrialName, isCounted, publicNameOf, purposeOf } from '../../series/purposes.ts';
import type { TrialSummary } from '../../series/summary.ts';
import type { Effort } from '../../series/tally.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { plantedBugs } from '../../trial/spec/choices.ts';
import { isSimulated } from '../../world/name.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';
import { describeReduction, describeSizeBriefly, linkToTrial, listShrunkSteps } from '../output/failures.ts';
import { formatResult, labelRows, type Result, type Row } from '../output/result.ts';
import { validityOf } from '../run/output.ts';
import { explainHuntGaps, listPairRows, listScenarioRows, listVacuousCauses } from './coverage.ts';

export interface HuntFlags extends ProjectFlags, OutputFlags {
  readonly queue?: string;
  readonly seeds?: number;
  readonly budget?: number;
  readonly seed: number;
  readonly continue?: boolean;
  /** The flags as they were typed, without those that choose the first seed. */
  readonly typedArgs: readonly string[];
  readonly time?: number;
  readonly bug?: string[];
  readonly keepGoing?: boolean;
  readonly scenario?: string;
  /** False with --no-shrink. */
  readonly shrink: boolean;
  readonly threads?: number;
}

/** A find with its trial, and what the terminal says about that. */
export interface DescribedFind extends Find {
  readonly run: TrialSummary;
  readonly trial: KeptTrial;
  /** The verdict in its long form. */
  readonly sentence: string;
  /** Its name and one sentence. The record may tell more than the summary of the seed, such as a source line. */
  readonly shortSentence: string;
  /** The same without the needed faults. */
  readonly bareSentence: string;
}

export interface HuntResult extends HuntParts {
  /** A violation of a simulated node did not reproduce, so it may come from state that the trials share. */
  readonly isUnreproducible?: boolean;
  /** The first error that kept a trial's preflight waiting. */
  readonly preflightError?: string | undefined;
  readonly tally: HuntTally;
  /** The hunt's work, without storing and shrinking. */
  readonly effort: Effort;
  /** The trials with a violation, ordered by seed, followed by those that ran for another purpose, such as planning. */
  readonly finds: readonly TrialSummary[];
  /** The broken and undecided trials, in the same order. */
  readonly brokenOrUnknown: readonly TrialSummary[];
  readonly groups: readonly FindGroup[];
  /** The trials that were stored with a report. */
  readonly kept: readonly DescribedFind[];
  /** The failures that are in the list without a trial. */
  readonly unrecorded: readonly Find[];
  /** Null if the seeds are used up. */
  readonly next: NextHunt | null;
}

/** The hunt that goes on where this one ended. */
export interface NextHunt {
  readonly seed: number;
  readonly command: string;
}

const ROW_INDENT = 30;
const EXAMPLES_SHOWN_MAX = 5;

/** Describes the plan of a hunt. Nodes that Ordeal hosts in its own process need no plan. */
export function describeHuntPlan({ main, onProcesses }: HuntParts): string {
  if (main.kind === 'hosted') return '';
  const { sizes, faults, electionMs } = main.plan;
  const where =
    main.kind === 'processes' ? 'on processes' : `in the simulator${onProcesses ? ', then on processes' : ''}`;
  const electionNote = electionMs === undefined ? '' : `; a Raft that campaigns after ${electionMs} ms`;
  const nodes = `${sizes.length > 2 ? `${sizes[0]} to ${sizes.at(-1)}` : sizes.join(' or ')} node${sizes.join() === '1' ? '' : 's'}`;
  const plan = `${nodes}; ${main.plan.workloads.join(', ')}; ${faults.join(', ') || 'no faults'}${electionNote}`;
  return `hunting ${where}: ${escapeToOneLine(plan)}\n`;
}

const outcomeOf = ({ isUnreproducible, tally }: HuntResult) => (isUnreproducible ? 'broken' : tally.outcome);

/** Formats the progress line. It shows only counts, so that nobody mistakes it for a verdict. */
export function describeProgress(tally: HuntTally): string {
  const { effort, finds } = tally;
  const crashes = [...finds.keys()].filter(({ oracle }) => oracle?.violation === 'crash').length;
  return `${tally.describeCount()} in ${formatDuration(effort.wallMs * 1e6)}, ${pluralize(finds.size, 'violation')}, ${pluralize(crashes, 'unexpected exit')}`;
}

/** The speed of a hunt on a queue, and the seeds and time that are left. */
export function describeRemainingWork(
  { effort: { trials, wallMs }, seeds }: HuntTally,
  { seedsMax, budgetMs = null }: HuntLimits,
): string {
  const left = [
    ...(seedsMax === null ? [] : [pluralize(seedsMax - seeds, 'seed')]),
    ...(budgetMs === null ? [] : [formatDuration(Math.max(0, budgetMs - wallMs) * 1e6)]),
  ];
  return `${((1000 * trials) / wallMs).toFixed(1)} trials/s, ${left.join(' or ')} left`;
}

function describeTotals({ effort: { trials, wallMs, virtualNs }, tally, main, onProcesses }: HuntResult): string {
  const perSecond = (trials / Math.max(0.001, wallMs / 1000)).toFixed(1);
  const rate = perSecond === '0.0' ? '' : ` (${perSecond}/s)`;
  const work = isSimulated(onProcesses ?? main)
    ? `${formatDuration(virtualNs)} of virtual time`
    : pluralize(tally.operations, 'operation');
  return `${tally.describeCount(trials)} in ${formatDuration(wallMs * 1e6)}${rate}, ${work}, ${pluralize(tally.finds.size, 'violation')}`;
}

const listGaps = (result: HuntResult, { seeds }: HuntFlags): Gap[] =>
  listHuntGaps(result, result.tally, { time: '--time', seeds: seeds === undefined ? undefined : '--seeds' });

export function formatHuntResult(result: HuntResult, flags: HuntFlags): string {
  const { tally, main, finds, next, unsimulated } = result;
  const kinds = flags.keepGoing && finds.length > 1 ? ` in ${pluralize(result.groups.length, 'group')}` : '';
  const totals = `${describeTotals(result)}${kinds}${tally.interrupted ? ', interrupted' : ''}`;
  // Coverage is meaningless if the hunt stopped at its first failure, or if nothing passed.
  const hasRunToEnd = (finds.length === 0 || flags.keepGoing) && !tally.gaveUp;
  const hasCoverage = hasRunToEnd && tally.outcomes.pass > 0;
  const sites = computeSiteCoverage(main, tally);
  return formatResult(
    {
      headline: appendTestedSystem(`${outcomeOf(result).toUpperCase()}  ${totals}.`, describeTestedSystem(main.target)),
      failures: [...listFinds(result, flags), ...listBrokenOrUnknown(result, flags)],
      notes: [
        ...(tally.outcome === 'vacuous' ? listVacuousCauses(tally).slice(0, 1) : []),
        ['sites', hasCoverage && sites && describeSiteCoverage(sites)],
        ['aged', hasCoverage && describeAgeing(tally)],
        ['note', !tally.gaveUp && !hasCoverage && unsimulated && describeNotSimulated(unsimulated)],
        ['note', tally.peersConnected === false && tally.outcome !== 'pass' && NO_PEER_CONNECTED],
        ['note', tally.peersConnected !== false && tally.independentNodes && INDEPENDENT_NODES],
        ['hint', suggestRemedy(result, flags)],
      ],
      gaps: hasCoverage ? listGaps(result, flags) : [],
      details: [
        ...(hasRunToEnd ? explainHuntGaps(main, tally) : []),
        ...listSeedDetails(result, flags),
        ...labelRows('site', sites ? listSites(sites) : []),
      ],
      // After a failure, the next step is that failure's command.
      next: [[finds.length > 0 ? 'more' : 'next', (hasRunToEnd || flags.verbose) && next?.command]],
    },
    flags,
  );
}

/** Says what to change, if the hunt proved less than it could. */
function suggestRemedy({ tally, preflightError }: HuntResult, { queue, budget, scenario }: HuntFlags): string | null {
  if (tally.gaveUp && metUnstatedLimit(tally.brokenOrUnknown)) return null;
  if (tally.gaveUp && tally.trials === 0)
    return tally.brokenOrUnknown.some(({ ok }) => ok > 0)
      ? null
      : 'the hunt gave up; if the store is only slow to begin serving, raise --recovery-time';
  if (tally.gaveUp) return 'the hunt gave up, because it began with broken seeds';
  if (tally.hardlyServed) return HARDLY_SERVED_MESSAGE;
  if (tally.trials === 0 && queue !== undefined) return 'no worker finished a trial';
  if (tally.ok === 0 && preflightError !== undefined) return `no seed was served; before any fault, ${preflightError}`;
  if (tally.trials === 0 && !tally.interrupted && budget !== undefined)
    return 'no trial ended within the budget: give a longer --budget, or see with `ordeal run` whether the start hangs';
  if (tally.outcome !== 'vacuous' || tally.outcomes.pass === 0) return null;
  if (tally.missedAims.length > 0)
    return `the scenario ${scenario} did not ${tally.missedAims.join(' or ')}: mend what the gaps name, hunt longer, or choose another`;
  if (tally.untested.length === 0) return `${NO_FAULT_MESSAGE}: hunt longer, or ask for that with --faults none`;
  return `${tally.untested.join(', ')} took effect in no trial that passed: hunt longer, or choose the faults with --faults`;
}

function listSeedDetails({ tally, main, onProcesses, finds, brokenOrUnknown }: HuntResult, flags: HuntFlags): Row[] {
  const { pass, vacuous, violation, unknown, broken } = tally.seedOutcomes;
  const others = [...finds, ...brokenOrUnknown].filter((trial) => purposeOf(trial) !== 'seed' || trial.isBranch).length;
  const besides = others > 0 ? `; not counting ${pluralize(others, 'trial')} beside the seeds` : '';
  return [
    [
      'seeds',
      `${violation} violation, ${broken} broken, ${unknown} unknown, ${vacuous} vacuous, ${pass} pass${besides}`,
    ],
    ['worlds', onProcesses && `${tally.seeds - tally.onProcesses} simulated, ${tally.onProcesses} on processes`],
    ...listScenarioRows(tally),
    ...listPairRows(tally),
    ...tally.stopped.map(
      (seed): Row => [
        'stopped',
        formatSeedCommand({ seed }, seed < tally.firstProcessSeed ? main : (onProcesses ?? main), tally, flags),
      ],
    ),
  ];
}

/** Lists one example of each group, or with `--verbose` every failing seed too. */
function listFinds(result: HuntResult, flags: HuntFlags): Result[] {
  const examples = new Set(result.groups.map(exampleOf));
  const grouped = new Set(result.groups.flatMap(({ finds }) => finds));
  const others = result.finds.filter((find) => !(flags.verbose ? examples : grouped).has(find));
  return [
    ...sortGroups(result).map((group) => describeGroup(group, result, flags)),
    ...others.map((find) => describeFind(find, result, flags)),
  ];
}

const exampleOf = ({ example, finds }: FindGroup): TrialSummary => example?.run ?? (finds[0] as TrialSummary);

const sortGroups = ({ groups }: HuntResult): FindGroup[] =>
  groups.toSorted((a, b) => compareCountedFirst(exampleOf(a), exampleOf(b)));

const findStored = (find: TrialSummary, { kept }: HuntResult) => kept.find((stored) => stored.run === find);

function describeGroup(group: FindGroup, result: HuntResult, flags: HuntFlags): Result {
  const find = exampleOf(group);
  const count: Row = ['count', flags.keepGoing && pluralize(group.finds.length, 'trial')];
  if (group.besideSentence !== undefined)
    return {
      headline: `${formatTrialName(find)}: ${group.besideSentence}`,
      notes: [count, ['note', 'it occurred beside another failure, with which the report opens']],
      report: group.example?.trial && linkToTrial(group.example.trial, flags.store).report,
    };
  const needs: Row = ['needs', flags.keepGoing && describeNeededFaults(findStored(find, result))];
  const { notes = [], ...described } = describeFind(find, result, flags);
  return { ...described, notes: [count, needs, ...notes] };
}

function describeNeededFaults(stored: DescribedFind | undefined): string {
  if (stored === undefined) return 'not known';
  const { run: find, blame, shrunk, experiment } = stored;
  if (blame !== undefined) return describeNeeds(blame);
  if (!isSimulated(find)) {
    // `tested` begins with the workload.
    const hadNoFault = find.tested.length === 1 && find.cause?.cause === 'none';
    return hadNoFault || shrunk?.after.faults === 0 ? 'no fault' : 'not known, because it was found on processes';
  }
  return experiment === undefined || experiment.isCutShort
    ? 'not known, because the replays did not finish; `ordeal shrink` makes them'
    : 'not known, because the replays proved nothing';
}

function describeFind(find: TrialSummary, result: HuntResult, flags: HuntFlags): Result {
  const stored = findStored(find, result);
  const shrunk = stored?.shrunk;
  const whole = shrunk?.sentence ?? (flags.verbose ? stored?.sentence : stored?.shortSentence);
  const sentence =
    (flags.keepGoing && !flags.verbose ? (shrunk ?? stored)?.bareSentence : whole) ?? describeFailure(find);
  const { shapeNote = '' } = shrunk ?? find;
  return {
    headline: `${formatTrialName(find)}: ${sentence}`,
    script: shrunk ? listShrunkSteps(shrunk) : undefined,
    notes: [
      ['from', find.scenario && `the scenario ${find.scenario}`],
      ...describeRefusedCalls(find.reasons).map((text): Row => ['note', !sentence.includes(text) && text]),
      ['note', find.worlds && !sentence.includes(find.worlds.text) && find.worlds.text],
      ['note', stored?.isReproduced === false && NOT_REPRODUCED_MESSAGE],
      ['note', !sentence.includes(NO_SHAPES_ADVICE) && shapeNote !== '' && shapeNote],
      [
        'shrunk',
        shrunk ? describeReduction(shrunk) : stored?.shrinking && 'no smaller trial was found, so the original stays',
      ],
    ],
    details: [['before', shrunk && `${stored.trial.id}: ${stored.sentence}`]],
    ...(stored
      ? linkToTrial((shrunk ?? stored).trial, flags.store)
      : { next: [['again', formatUnrecordedCommand(find, result, flags)]] }),
  };
}

function formatUnrecordedCommand(find: TrialSummary, result: HuntResult, flags: HuntFlags): string {
  const [listing] = result.unrecorded.find(({ run }) => run === find)?.listings ?? [];
  return listing && listing.listed.subject.bugs.length === 0
    ? formatReproCommand(listing.listed.id, flags)
    : formatSeedCommand(find, huntPartOf(result, find), result.tally, flags);
}

/** Lists the broken and undecided trials, with one example for each cause. */
function listBrokenOrUnknown({ brokenOrUnknown, kept: [stored] }: HuntResult, flags: HuntFlags): Result[] {
  const causes = Map.groupBy(
    brokenOrUnknown,
    ({ outcome, reasons: [reason] }) => `${outcome} ${reason && stablePartsOf(reason)}`,
  );
  return [...causes.values()].flatMap((sameCause, index) => {
    const storedExample = sameCause.find((example) => example === stored?.run);
    const example = storedExample ?? (index < EXAMPLES_SHOWN_MAX ? sameCause[0] : undefined);
    if (example === undefined) return [];
    const others = sameCause.filter((other) => purposeOf(other) === purposeOf(example)).length - 1;
    const othersText = others === 0 ? '' : ` and ${pluralize(others, 'other')}`;
    return {
      headline: `${formatTrialName(example)}${othersText} ended ${example.outcome}: ${example.summary}`,
      details: [['from', example.scenario && `the scenario ${example.scenario}`]],
      ...(storedExample && stored && linkToTrial(stored.trial, flags.store)),
    };
  });
}

/** The command that reruns a failing seed whose trial was not stored. */
function formatSeedCommand(
  trial: Pick<TrialSummary, 'seed' | 'scenario'>,
  hunt: Hunt,
  tally: HuntTally,
  { config, store }: HuntFlags,
): string {
  const extraArgs = config ? ['--config', config] : [];
  return formatSeedRerun(hunt, tally, trial, ...extraArgs, ...buildStoreArgs(store));
}

function formatReproCommand(trial: string, { store }: HuntFlags): string {
  return formatNextStep('found', trial, ...buildStoreArgs(store));
}

/** One row of the output of `--bug all`. */
export function formatBugRow({ main, tally, finds: [find], kept: [stored] }: HuntResult, flags: HuntFlags): string {
  const missed = tally.interrupted ? 'interrupted before anything was found' : 'not found';
  const found =
    find === undefined ? missed : `seed ${find.seed}, ${truncate(escapeToOneLine(describeFailure(find)), 100)}`;
  const [first] = tally.finds.values();
  const after = first === undefined ? '' : `after ${formatDuration(first.wallMs * 1e6)}: `;
  const share = `${tally.finds.size} of ${pluralize(tally.trials, 'seed')}`;
  const row = `${main.bugs.join(',').padEnd(ROW_INDENT)} ${after}${found} (${share})\n`;
  if (find === undefined) return row;
  const shrunk = stored?.shrunk ?? null;
  const size =
    shrunk === null ? '' : `, ${describeSizeBriefly(shrunk.after)}${shrunk.minimal ? '' : ' (shrinking ended early)'}`;
  const rerunCommand =
    stored === undefined
      ? formatSeedCommand(find, main, tally, flags)
      : formatReproCommand((shrunk ?? stored).trial.id, flags);
  return `${row}${' '.repeat(ROW_INDENT)} again: ${rerunCommand}${size}\n`;
}

/**
 * Counts the bugs that were found and lists those that were missed. The harmless control is left out. A bug does not
 * count as missed if an interrupt skipped or shortened its hunt.
 */
export function formatAllBugsSummary(
  results: readonly HuntResult[],
  bugsPerHunt: readonly (readonly string[])[],
  system?: string,
): string {
  const formatBugNames = (subset: typeof results): string => subset.map(({ main }) => main.bugs.join()).join(', ');
  const isFound = ({ finds }: HuntResult): boolean => finds.length > 0;
  const isControl = ({ main: { bugs } }: HuntResult): boolean =>
    plantedBugs(system).every(({ name, breaks }) => !bugs.includes(name) || breaks.length === 0);
  const cutShort = results.filter((result) => result.tally.interrupted && !isFound(result));
  const completed = results.filter((result) => !cutShort.includes(result));
  const untried = bugsPerHunt.slice(results.length);
  const interrupted = untried.length > 0 || results.some(({ tally }) => tally.interrupted);
  const planted = completed.filter((result) => !isControl(result));
  const missed = planted.filter((result) => !isFound(result));
  const controls = completed.filter(isControl);
  const lines = [
    `\n${interrupted ? 'INTERRUPTED: ' : ''}${planted.length - missed.length} of ${pluralize(planted.length, 'bug')} found in ${describeTestedSystem({ system })}`,
  ];
  if (cutShort.length > 0) lines.push(`interrupted while hunting: ${formatBugNames(cutShort)}`);
  if (untried.length > 0) lines.push(`not tried: ${untried.map((bugs) => bugs.join()).join(', ')}`);
  if (missed.length > 0) lines.push(`not found: ${formatBugNames(missed)}; a longer --budget may find them`);
  if (controls.length > 0)
    lines.push(
      controls.some(isFound)
        ? `FOUND, although harmless: ${formatBugNames(controls.filter(isFound))}`
        : `not found, as expected: ${formatBugNames(controls)}`,
    );
  const [next] = results.flatMap((result) => result.next ?? []).sort((a, b) => b.seed - a.seed);
  if (next !== undefined) lines.push(`continue: ${next.command}`);
  return `${lines.join('\n')}\n`;
}

export function buildHuntJson(result: HuntResult, flags: HuntFlags) {
  const { main, tally, effort, finds, brokenOrUnknown, kept } = result;
  const lastPart = result.onProcesses ?? main;
  const outcome = outcomeOf(result);
  // Marks count the rare states that trials reached. For processes and servers, they count the workloads and faults of
  // the trials that passed.
  const reached = [...tally.tested, ['machine overloaded', tally.overloaded] as const].filter(([, seeds]) => seeds > 0);
  const marks = !isSlow(lastPart)
    ? [...tally.marks]
    : reached.map(([name, seeds]) => [name, { times: seeds, seeds }] as const);
  return {
    outcome,
    valid: validityOf(outcome),
    system: main.target.system ?? DEFAULT_SYSTEM,
    bugs: lastPart.bugs,
    world: main.world,
    ...(result.unsimulated !== undefined && { unsimulated: result.unsimulated }),
    seedsOnProcesses: tally.onProcesses,
    plan: isSlow(lastPart) ? lastPart.plan : null,
    from: flags.seed,
    seeds: tally.seeds,
    continue: result.next,
    ms: Math.round(effort.wallMs),
    cpuMs: Math.round(effort.cpuMs),
    virtualMs: Math.round(tally.virtualNs / 1e6),
    ops: tally.operations,
    ok: tally.ok,
    stopped: tally.stopped,
    outcomes: tally.seedOutcomes,
    ...(tally.ageing && { ageing: { ...tally.ageing, outcomes: tally.branchOutcomes } }),
    purposes: Object.fromEntries([...tally.purposes].map(([purpose, count]) => [publicNameOf(purpose), count])),
    vacuous: Object.fromEntries([...tally.vacuous.values()].map(({ text, trials }) => [text, trials])),
    ...findOmissions(main, tally),
    gaps: textsOf(listGaps(result, flags)),
    classics: computeStandardCoverage(lastPart, tally),
    crashSites: computeSiteCoverage(main, tally),
    scenarios: Object.fromEntries(
      [...tally.scenarios].map(([name, { seeds, ms }]) => [name, { seeds, ms: Math.round(ms) }]),
    ),
    pairs: Object.fromEntries(tally.pairs),
    silentNodes: listMissing(tally.gaps.shared, 'nodes'),
    peersConnected: tally.peersConnected ?? null,
    interrupted: tally.interrupted,
    firstFind: [...tally.finds.values()][0] ?? null,
    finds: finds.map((find) => {
      const stored = kept.find((candidate) => candidate.run === find);
      return {
        ...buildSeedJson(find),
        // Always empty, because hunts no longer try variants of a seed.
        changes: [],
        sentence: stored?.sentence ?? null,
        ...(stored?.isReproduced === false && { repeats: false }),
        trial: stored?.trial.id ?? null,
        report: stored?.trial.reportPath ?? null,
        again:
          stored === undefined
            ? formatUnrecordedCommand(find, result, flags)
            : formatReproCommand(stored.trial.id, flags),
        shrunk: stored === undefined ? null : buildShrunkJson(stored.shrunk),
      };
    }),
    groups: sortGroups(result).map((group) => buildGroupJson(group, result)),
    shrunk: buildShrunkJson(kept.find(({ shrunk }) => shrunk !== null)?.shrunk ?? null),
    spoiled: brokenOrUnknown.map((summary) => {
      const { trial } = kept.find(({ run }) => run === summary) ?? {};
      return { ...buildSeedJson(summary), trial: trial?.id ?? null, report: trial?.reportPath ?? null };
    }),
    marks: Object.fromEntries(marks.sort(([a], [b]) => (a < b ? -1 : 1))),
  };
}

function buildGroupJson(group: FindGroup, result: HuntResult) {
  const { finds, besideSentence } = group;
  const stored = findStored(exampleOf(group), result);
  return {
    sentence: besideSentence ?? stored?.shortSentence ?? describeFailure(exampleOf(group)),
    count: finds.length,
    seeds: finds.filter(isCounted).map(({ seed }) => seed),
    needs: besideSentence === undefined ? (stored?.blame?.needs ?? null) : null,
    trial: stored?.trial.id ?? null,
    report: stored?.trial.reportPath ?? null,
  };
}

function buildSeedJson(trial: TrialSummary) {
  const { seed, outcome, oracle, shape, summary, reasons, operations, virtualNs, traceHash } = trial;
  const fields = { seed, outcome, oracle, shape, summary, reason: reasons[0], operations, virtualNs, traceHash };
  const purpose = publicNameOf(purposeOf(trial));
  return {
    ...fields,
    scenario: trial.scenario ?? null,
    worlds: trial.worlds,
    purpose,
    batchSeeds: 1,
    batchVirtualNs: virtualNs,
  };
}

function buildShrunkJson(shrunk: ShrunkFind | null) {
  if (shrunk === null) return null;
  const { before, after, minimal, endedEarly, scenario, steps } = shrunk;
  return {
    trial: shrunk.trial.id,
    report: shrunk.trial.reportPath,
    before,
    after,
    minimal,
    endedEarly,
    scenario,
    steps,
  };
}
