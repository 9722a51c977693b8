/** Formats a hunt's results: as text, as one row per planted bug, or as JSON. */

import { groupBy } from '../../history/lists.ts';
import { stablePartsOf } from '../../history/reasons/failure-id.ts';
import { appendTestedSystem, describeTestedSystem } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { INDEPENDENT_NODES, NO_PEER_CONNECTED } from '../../reports/trial/coverage.ts';
import { capitalize, pluralize, truncate } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { formatHuntCommand, type Hunt, listPlannedWorkloads, slowPlanOf } from '../../series/hunt/hunt.ts';
import { type KeptFind, NOT_REPRODUCED_MESSAGE, type ShrunkFind } from '../../series/hunt/keep-finds.ts';
import { computeStandardCoverage, describeStandardCoverage } from '../../series/hunt/processes/standard/progress.ts';
import type { HuntLimits } from '../../series/hunt/seeds.ts';
import { describeLeftOut, describeOmissions, findOmissions } from '../../series/hunt/untested.ts';
import { describeNotSimulated, HARDLY_SERVED_MESSAGE, type HuntParts, huntPartOf } from '../../series/hunt/worlds.ts';
import type { KeptTrial } from '../../series/import-bundle.ts';
import { formatTrialName, purposeOf } from '../../series/purposes.ts';
import type { TrialSize } from '../../series/shrink/shrink.ts';
import type { TrialSummary } from '../../series/summary.ts';
import type { Effort, Tally } from '../../series/tally.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { plantedBugs, selfTestOf } from '../../trial/spec/choices.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { type OutputFlags, storeWords } from '../flags/parsers.ts';
import { validityOf } from '../run/output.ts';

export interface HuntFlags extends ProjectFlags, OutputFlags {
  readonly queue?: string;
  readonly seeds?: number;
  readonly budget?: number;
  readonly seed: number;
  readonly continue?: boolean;
  /** The flags as they were typed, without those that choose the first seed. */
  readonly words: readonly string[];
  readonly time?: number;
  readonly bug?: string[];
  readonly keepGoing?: boolean;
  readonly learn?: boolean;
  /** False with --no-shrink. */
  readonly shrink: boolean;
  readonly threads?: number;
}

export interface HuntResult extends HuntParts {
  /** A node's find did not repeat, so it may come from state that the trials share. */
  readonly isUnrepeatable?: boolean;
  readonly tally: Tally;
  /** The hunt's work, without storing and shrinking. */
  readonly effort: Effort;
  /** Both in the order of their seeds, and then the trials that ran for another purpose. */
  readonly finds: readonly TrialSummary[];
  readonly spoiled: readonly TrialSummary[];
  readonly kept: readonly KeptFind[];
  /** Null if the seeds are used up. */
  readonly next: NextHunt | null;
}

/** The hunt that goes on where this one ended. */
export interface NextHunt {
  readonly seed: number;
  readonly command: string;
}

const ROW_INDENT = 30;
const SPOILED_SHOWN_MAX = 5;

/** Tells what planning has decided. Hosted nodes need no planning. */
export function describeParts({ main, onProcesses, unsimulated }: HuntParts): string {
  if (main.kind === 'hosted') return '';
  const { sizes, faults, leftOut } = main.plan;
  const where =
    main.kind === 'processes' ? 'on processes' : `in the simulator${onProcesses ? ', then on processes' : ''}`;
  const electionMs = main.kind === 'programs' ? main.plan.electionMs : null;
  const pace = electionMs === null ? '' : `; a Raft that campaigns after ${electionMs} ms`;
  const nodes = `${sizes.length > 2 ? `${sizes[0]} to ${sizes.at(-1)}` : sizes.join(' or ')} node${sizes.join() === '1' ? '' : 's'}`;
  const lines = [
    `hunting ${where}: ${nodes}; ${listPlannedWorkloads(main).join(', ')}; ${faults.join(', ') || 'no faults'}${pace}`,
    ...(unsimulated === undefined ? [] : [`  ${describeNotSimulated(unsimulated)}`]),
    ...describeLeftOut(leftOut).map(indented),
  ];
  return `${lines.map(escapeToOneLine).join('\n')}\n`;
}

const outcomeOf = ({ isUnrepeatable, tally }: HuntResult) => (isUnrepeatable ? 'broken' : tally.outcome);

const indented = (line: string): string => `  ${line}`;

/** Formats the progress line. It shows only counts, so that nobody mistakes it for a verdict. */
export function describeProgress({ effort: { trials, wallMs }, finds }: Tally): string {
  const crashes = [...finds.keys()].filter(({ oracle }) => oracle?.violation === 'crash').length;
  return `${pluralize(trials, 'seed')} in ${formatDuration(wallMs * 1e6)}, ${pluralize(finds.size, 'violation')}, ${pluralize(crashes, 'crash', 'crashes')}`;
}

/** The speed of a hunt on a queue, and the seeds and time that are left. */
export function describeRest({ effort: { trials, wallMs } }: Tally, { seedsMax, budgetMs = null }: HuntLimits): string {
  const left = [
    ...(seedsMax === null ? [] : [pluralize(seedsMax - trials, 'seed')]),
    ...(budgetMs === null ? [] : [formatDuration(Math.max(0, budgetMs - wallMs) * 1e6)]),
  ];
  return `${((1000 * trials) / wallMs).toFixed(1)} trials/s, ${left.join(' or ')} left`;
}

function describeTotals({ effort: { trials, wallMs, virtualNs }, tally, main, onProcesses }: HuntResult): string {
  const perSecond = (trials / Math.max(0.001, wallMs / 1000)).toFixed(1);
  const work = traitsOf(onProcesses ?? main).hasRealTime
    ? pluralize(tally.operations, 'operation')
    : `${formatDuration(virtualNs)} of virtual time`;
  return `${pluralize(trials, 'seed')} in ${formatDuration(wallMs * 1e6)} (${perSecond}/s), ${work}, ${pluralize(tally.finds.size, 'violation')}`;
}

function limitsOfPass(result: HuntResult, { seeds, time }: HuntFlags): string[] {
  if (outcomeOf(result) !== 'pass') return [];
  const inTheWay = [...(seeds === undefined ? [] : ['--seeds']), ...(time === undefined ? [] : ['--time'])].join(
    ' and ',
  );
  const remedy = (budget: string): string => `--budget ${budget} would do${inTheWay && `, without ${inTheWay}`}`;
  return describeStandardCoverage(result.main, result.tally, remedy).map((sentence) => `${capitalize(sentence)}.`);
}

export function asText(result: HuntResult, flags: HuntFlags): string {
  const { tally, main, finds, kept } = result;
  const real = result.onProcesses ?? main;
  const totals = `${describeTotals(result)}${tally.interrupted ? ', interrupted' : ''}`;
  const headline = [`${outcomeOf(result).toUpperCase()}  ${totals}.`, ...limitsOfPass(result, flags)].join(' ');
  const lines = [appendTestedSystem(headline, describeTestedSystem(main.hunted))];
  if (tally.hardlyServed) lines.push(`  note     ${HARDLY_SERVED_MESSAGE}`);
  else if (tally.outcome === 'vacuous' && tally.outcomes.pass > 0)
    lines.push(
      `  untested ${tally.untested.join(', ')}: took effect in no trial that passed; hunt longer, or choose the faults with --faults`,
    );
  for (const find of finds) {
    const stored = kept.find((candidate) => candidate.find === find);
    lines.push(`  ${formatTrialName(find)}: ${stored?.sentence ?? describeFinding(find)}`);
    lines.push(
      ...(stored === undefined
        ? [`    again    ${huntAgain(find, huntPartOf(result, find), flags)}`]
        : trialLines(stored.trial, flags)),
    );
    if (stored === undefined && find.worlds) lines.push(`    note     ${escapeToOneLine(find.worlds.text)}`);
    if (stored?.repeats === false) lines.push(`    note     ${NOT_REPRODUCED_MESSAGE}`);
    if (stored?.small != null) lines.push(...smallLines(stored.small, flags));
  }
  lines.push(...spoiledLines(result, flags));
  if (flags.queue !== undefined && tally.trials === 0) lines.push('  no worker finished a trial');
  else if (tally.trials === 0 && !tally.interrupted && flags.budget !== undefined)
    lines.push(
      '  note     no trial ended within the budget, which includes starting the system; give a longer --budget',
      '           if the start may hang, `ordeal run` waits for it and says where',
    );
  const { pass, vacuous, violation, unknown, broken } = tally.outcomes;
  const others = [...finds, ...result.spoiled].filter((trial) => purposeOf(trial) !== 'seed').length;
  const besides = others > 0 ? `; not counting ${pluralize(others, 'trial')} beside the seeds` : '';
  lines.push(
    `  outcomes ${violation} violation, ${broken} broken, ${unknown} unknown, ${vacuous} vacuous, ${pass} pass${besides}`,
  );
  if (result.onProcesses !== undefined)
    lines.push(`  worlds   ${tally.trials - tally.onProcesses} simulated, ${tally.onProcesses} on processes`);
  if (result.unsimulated !== undefined)
    lines.push(`  note     ${escapeToOneLine(describeNotSimulated(result.unsimulated))}`);
  // Coverage is meaningless if the hunt stopped at its first failure.
  const isWhole = finds.length === 0 || flags.keepGoing;
  for (const { text, trials } of isWhole
    ? [...tally.vacuous.values()].sort((a, b) => b.trials - a.trials).slice(0, 3)
    : [])
    lines.push(`  vacuous  ${pluralize(trials, 'seed')}${trials > 1 ? ', such as' : ''}: ${escapeToOneLine(text)}`);
  const known = main.kind === 'hosted' && isWhole ? (selfTestOf(flags.system).marks ?? []) : [];
  const missing = known.filter((name) => !tally.marks.has(name));
  if (known.length > 0)
    lines.push(
      `  reached  ${known.length - missing.length} of ${known.length} rare states of the cluster${missing.length > 0 ? `; not ${missing.join(', ')}` : ''}`,
    );
  if (isWhole) lines.push(...describeOmissions(main, tally).map(indented));
  if (tally.peersConnected === false) lines.push(`  note     ${NO_PEER_CONNECTED}`);
  else if (tally.independentNodes) lines.push(`  note     ${INDEPENDENT_NODES}`);
  for (const seed of tally.stopped.slice(0, SPOILED_SHOWN_MAX))
    lines.push(`  stopped  seed ${seed} did not end within the budget; to run it: ${huntAgain({ seed }, real, flags)}`);
  if (tally.stopped.length > SPOILED_SHOWN_MAX)
    lines.push(`  stopped  also ${tally.stopped.slice(SPOILED_SHOWN_MAX).join(', ')}`);
  if (tally.overloaded > 0)
    lines.push(
      `  note     the machine was overloaded during ${pluralize(tally.overloaded, 'trial')}; a missed deadline there counts only if it recurs alone`,
    );
  if (result.next !== null) lines.push(`  continue from seed ${result.next.seed}: ${result.next.command}`);
  return `${lines.join('\n')}\n`;
}

/** Tells each cause of broken and undecided trials once. */
function spoiledLines({ tally, spoiled, kept: [stored] }: HuntResult, flags: HuntFlags): string[] {
  const causes = groupBy(spoiled, ({ outcome, reasons: [reason] }) => `${outcome} ${reason && stablePartsOf(reason)}`);
  const lines = [...causes.values()].flatMap((alike, at) => {
    const shown = alike.find((one) => one === stored?.find);
    const one = shown ?? (at < SPOILED_SHOWN_MAX ? alike[0] : undefined);
    if (one === undefined) return [];
    const others = alike.filter((other) => purposeOf(other) === purposeOf(one)).length - 1;
    const more = others === 0 ? '' : ` and ${pluralize(others, 'other')}`;
    return [
      `  ${formatTrialName(one)}${more} ended ${one.outcome}: ${escapeToOneLine(one.summary)}`,
      ...(shown && stored ? trialLines(stored.trial, flags) : []),
    ];
  });
  return tally.gaveUp ? [...lines, '  stopped  the hunt gave up, because it began with broken seeds'] : lines;
}

function smallLines({ trial, before, after, minimal, scenario, change }: ShrunkFind, flags: HuntFlags): string[] {
  return [
    `  shrunk from ${describeSize(before)} to ${describeSize(after)}${minimal ? '' : ' (shrinking ended early)'}`,
    ...(scenario === undefined ? [] : [`    scenario ${escapeToOneLine(scenario)}`]),
    ...(change === null ? [] : [`    note     ${escapeToOneLine(change)}`]),
    ...trialLines(trial, flags),
  ];
}

const describeSize = ({ operations, faults }: TrialSize): string =>
  `${pluralize(operations, 'operation')} and ${pluralize(faults, 'fault')}`;

function trialLines({ id, reportPath }: KeptTrial, flags: HuntFlags): string[] {
  return [
    `    trial    ${id}`,
    ...(reportPath === null ? [] : [`    report   ${reportPath}`]),
    `    again    ${reproCommand(id, flags)}`,
  ];
}

/** The command that reruns a failing seed whose trial was not stored. */
function huntAgain({ seed }: Pick<TrialSummary, 'seed'>, hunt: Hunt, { config, network, store }: HuntFlags): string {
  const named = Object.entries({ '--config': config, '--network': network }).flatMap(([flag, value]) =>
    value ? [flag, value] : [],
  );
  return formatHuntCommand(hunt, seed, 1, ...named, ...storeWords(store));
}

function reproCommand(trial: string, { store }: HuntFlags): string {
  return ordealCommand('repro', trial, ...storeWords(store));
}

function describeFinding(find: TrialSummary): string {
  const oracle = find.oracle === null ? find.outcome : describeOracle(find.oracle);
  return `${oracle}${find.shape === null || find.oracle?.invariant != null ? '' : ` (${find.shape})`}: ${escapeToOneLine(find.summary)}`;
}

/** One row of the output of `--bug all`. */
export function asRow({ main, tally, finds: [find], kept: [stored] }: HuntResult, flags: HuntFlags): string {
  const missed = tally.interrupted ? 'interrupted before anything was found' : 'not found';
  const found = find === undefined ? missed : `seed ${find.seed}, ${truncate(describeFinding(find), 100)}`;
  const [first] = tally.finds.values();
  const after = first === undefined ? '' : `after ${formatDuration(first.wallMs * 1e6)}: `;
  const share = `${tally.finds.size} of ${pluralize(tally.trials, 'seed')}`;
  const row = `${main.bugs.join(',').padEnd(ROW_INDENT)} ${after}${found} (${share})\n`;
  if (find === undefined) return row;
  const small = stored?.small ?? null;
  const size = small === null ? '' : `, ${describeSize(small.after)}${small.minimal ? '' : ' (shrinking ended early)'}`;
  const again = stored === undefined ? huntAgain(find, main, flags) : reproCommand((small ?? stored).trial.id, flags);
  return `${row}${' '.repeat(ROW_INDENT)} again: ${again}${size}\n`;
}

/**
 * Counts the bugs that were found and lists those that were missed. The harmless control is left out. A bug does not
 * count as missed if an interrupt skipped or shortened its hunt.
 */
export function summaryOfAll(
  hunted: readonly HuntResult[],
  asked: readonly (readonly string[])[],
  system?: string,
): string {
  const names = (some: typeof hunted): string => some.map(({ main }) => main.bugs.join()).join(', ');
  const isFound = ({ finds }: HuntResult): boolean => finds.length > 0;
  const isControl = ({ main: { bugs } }: HuntResult): boolean =>
    plantedBugs(system).every(({ name, breaks }) => !bugs.includes(name) || breaks.length === 0);
  const cut = hunted.filter((one) => one.tally.interrupted && !isFound(one));
  const told = hunted.filter((one) => !cut.includes(one));
  const untried = asked.slice(hunted.length);
  const interrupted = untried.length > 0 || hunted.some(({ tally }) => tally.interrupted);
  const planted = told.filter((one) => !isControl(one));
  const missed = planted.filter((one) => !isFound(one));
  const controls = told.filter(isControl);
  const lines = [
    `\n${interrupted ? 'INTERRUPTED: ' : ''}${planted.length - missed.length} of ${pluralize(planted.length, 'bug')} found in ${describeTestedSystem({ system })}`,
  ];
  if (cut.length > 0) lines.push(`interrupted while hunting: ${names(cut)}`);
  if (untried.length > 0) lines.push(`not tried: ${untried.map((bugs) => bugs.join()).join(', ')}`);
  if (missed.length > 0) lines.push(`not found: ${names(missed)}; a longer --budget may find them`);
  if (controls.length > 0)
    lines.push(
      controls.some(isFound)
        ? `FOUND, although harmless: ${names(controls.filter(isFound))}`
        : `not found, as expected: ${names(controls)}`,
    );
  const [next] = hunted.flatMap((one) => one.next ?? []).sort((a, b) => b.seed - a.seed);
  if (next !== undefined) lines.push(`continue: ${next.command}`);
  return `${lines.join('\n')}\n`;
}

export function asJson(result: HuntResult, flags: HuntFlags): object {
  const { main, tally, effort, finds, spoiled, kept } = result;
  const last = result.onProcesses ?? main;
  const outcome = outcomeOf(result);
  // For processes and servers, the marks are the workloads and faults of passes.
  const reached = [...tally.tested, ['machine overloaded', tally.overloaded] as const].filter(([, seeds]) => seeds > 0);
  const marks =
    slowPlanOf(last) === null
      ? [...tally.marks]
      : reached.map(([name, seeds]) => [name, { times: seeds, seeds }] as const);
  return {
    outcome,
    valid: validityOf(outcome),
    system: main.hunted.system ?? DEFAULT_SYSTEM,
    bugs: last.bugs,
    world: main.world,
    ...(result.unsimulated !== undefined && { unsimulated: result.unsimulated }),
    seedsOnProcesses: tally.onProcesses,
    plan: slowPlanOf(last),
    from: flags.seed,
    seeds: tally.trials,
    continue: result.next,
    ms: Math.round(effort.wallMs),
    cpuMs: Math.round(effort.cpuMs),
    virtualMs: Math.round(tally.virtualNs / 1e6),
    ops: tally.operations,
    ok: tally.ok,
    stopped: tally.stopped,
    outcomes: tally.outcomes,
    purposes: Object.fromEntries(tally.purposes),
    vacuous: Object.fromEntries([...tally.vacuous.values()].map(({ text, trials }) => [text, trials])),
    ...findOmissions(main, tally),
    classics: computeStandardCoverage(main, tally),
    silentNodes: tally.gaps.shared.silentNodes ?? [],
    peersConnected: tally.peersConnected ?? null,
    interrupted: tally.interrupted,
    firstFind: [...tally.finds.values()][0] ?? null,
    finds: finds.map((find) => {
      const stored = kept.find((candidate) => candidate.find === find);
      return {
        ...seedJson(find),
        // Always empty, because hunts no longer try variants of a seed.
        changes: [],
        sentence: stored?.sentence ?? null,
        ...(stored?.repeats === false && { repeats: false }),
        trial: stored?.trial.id ?? null,
        report: stored?.trial.reportPath ?? null,
        again:
          stored === undefined
            ? huntAgain(find, huntPartOf(result, find), flags)
            : reproCommand(stored.trial.id, flags),
        shrunk: stored === undefined ? null : smallJson(stored.small),
      };
    }),
    shrunk: smallJson(kept[0]?.small ?? null),
    spoiled: spoiled.map((one) => {
      const { trial } = kept.find(({ find }) => find === one) ?? {};
      return { ...seedJson(one), trial: trial?.id ?? null, report: trial?.reportPath ?? null };
    }),
    marks: Object.fromEntries(marks.sort(([a], [b]) => (a < b ? -1 : 1))),
  };
}

function seedJson(trial: TrialSummary): object {
  const { seed, outcome, oracle, shape, summary, reasons, operations, virtualNs, traceHash } = trial;
  const told = { seed, outcome, oracle, shape, summary, reason: reasons[0], operations, virtualNs, traceHash };
  return { ...told, worlds: trial.worlds, purpose: purposeOf(trial), batchSeeds: 1, batchVirtualNs: virtualNs };
}

function smallJson(small: ShrunkFind | null): object | null {
  if (small === null) return null;
  const { before, after, minimal, scenario } = small;
  return { trial: small.trial.id, report: small.trial.reportPath, before, after, minimal, scenario };
}
