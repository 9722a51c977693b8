/** Formats a hunt's results: as text, as one row per planted bug, or as JSON. */

import { ordealCommand } from '../runtime/shell-word.ts';
import { oneLine } from '../runtime/visible.ts';
import { type HuntOptions, type HuntResult, type HuntTotals, outcomeOfHunt } from '../series/hunt/hunt.ts';
import { OVERLOADED } from '../series/hunt/hunters.ts';
import type { KeptFind, SmallTrial } from '../series/hunt/keep-finds.ts';
import type { ProcessPlan } from '../series/hunt/processes/plan.ts';
import type { SeedFinding } from '../series/hunt/task.ts';
import type { WorldKind } from '../systems/running-system.ts';
import type { ProjectFlags } from '../trial/project/project.ts';
import { offersOf, plantedBugs } from '../trial/spec/choices.ts';
import { describeOracle } from '../trial/verdict/oracle.ts';
import { storeWords } from './flags.ts';

export interface HuntFlags extends ProjectFlags {
  readonly world?: WorldKind;
  readonly queue?: string;
  readonly nodes?: number;
  readonly faults?: string[];
  readonly startTime?: number;
  readonly recoveryTime?: number;
  readonly seeds?: number;
  readonly budget?: number;
  readonly from: number;
  readonly time?: number;
  readonly bug?: string[];
  readonly keepGoing?: boolean;
  readonly learn?: boolean;
  /** False with --no-shrink. */
  readonly shrink: boolean;
  readonly threads?: number;
  readonly store: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const ROW_INDENT = 30;

export function describePlan({ workloads, sizes, faults, leftOut }: ProcessPlan): string {
  const lines = [
    `hunting on processes: ${sizes.join(' or ')} node${sizes.join() === '1' ? '' : 's'}; ${workloads.join(', ')}; ${faults.join(', ') || 'no faults'}`,
    ...leftOutLines(leftOut),
  ];
  return `${lines.map(oneLine).join('\n')}\n`;
}

function leftOutLines(leftOut: ProcessPlan['leftOut']): string[] {
  const namesFor = (why: string): string[] => Object.keys(leftOut).filter((name) => leftOut[name] === why);
  return [...new Set(Object.values(leftOut))].map(
    (why) => `  left out ${oneLine(`${namesFor(why).join(', ')}: ${why}`)}`,
  );
}

/** Formats the progress line. It shows only counts, so that nobody mistakes it for a verdict. */
export function describeProgress({ seeds, wallMs, outcomes, crashes }: HuntTotals): string {
  const { violation } = outcomes;
  return `${counted(seeds, 'seed')} in ${duration(wallMs / 1000)}, ${counted(violation, 'violation')}, ${counted(crashes, 'crash')}`;
}

/** The speed of a hunt on a queue, and the seeds and time that are left. */
export function describeRest({ seeds, wallMs }: HuntTotals, { seedsMax, budgetMs }: HuntOptions): string {
  const left = [
    ...(seedsMax === null ? [] : [counted(seedsMax - seeds, 'seed')]),
    ...(budgetMs === null ? [] : [duration(Math.max(0, budgetMs - wallMs) / 1000)]),
  ];
  return `${((1000 * seeds) / wallMs).toFixed(1)} trials/s, ${left.join(' or ')} left`;
}

function describeTotals({ seeds, wallMs, virtualNs, operations, outcomes }: HuntTotals, onProcesses: boolean): string {
  const perSecond = (seeds / Math.max(0.001, wallMs / 1000)).toFixed(1);
  const work = onProcesses ? counted(operations, 'operation') : `${duration(virtualNs / 1e9)} of virtual time`;
  return `${counted(seeds, 'seed')} in ${duration(wallMs / 1000)} (${perSecond}/s), ${work}, ${counted(outcomes.violation, 'violation')}`;
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : what.endsWith('sh') ? 'es' : 's'}`;
}

function duration(seconds: number): string {
  if (seconds < 120) return `${seconds.toFixed(1)} s`;
  return seconds < 7200 ? `${(seconds / 60).toFixed(1)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

export function asText(
  result: HuntResult,
  kept: readonly KeptFind[],
  bugs: readonly string[],
  flags: HuntFlags,
  plan?: ProcessPlan,
): string {
  const lines = [
    `${outcomeOfHunt(result).toUpperCase()}  ${describeTotals(result, plan !== undefined)}${result.interrupted ? ', interrupted' : ''}`,
  ];
  for (const find of result.finds) {
    const stored = kept.find((candidate) => candidate.find === find);
    lines.push(...findLines(find, stored, bugs, flags));
    if (stored?.small != null) lines.push(...smallLines(stored.small, flags));
  }
  for (const one of result.spoiled) {
    const report = kept.find(({ find }) => find === one)?.trial.reportPath;
    lines.push(
      `  seed ${one.seed} ended ${one.outcome}: ${oneLine(one.summary)}`,
      ...(report ? [`    report   ${report}`] : []),
    );
  }
  if (flags.queue !== undefined && result.seeds === 0) lines.push('  no worker finished a trial');
  const { pass, vacuous, violation, unknown, broken } = result.outcomes;
  lines.push(
    `  outcomes ${violation} violation, ${broken} broken, ${unknown} unknown, ${vacuous} vacuous, ${pass} pass`,
  );
  const causes = Object.entries(result.vacuous).sort(([, a], [, b]) => b - a);
  if (result.finds.length === 0 || flags.keepGoing)
    for (const [cause, seeds] of causes.slice(0, 3))
      lines.push(`  vacuous  ${counted(seeds, 'seed')}${seeds > 1 ? ', such as' : ''}: ${oneLine(cause)}`);
  if (plan !== undefined) return `${[...lines, ...processLines(result, plan)].join('\n')}\n`;
  const known = offersOf(flags.system).marks ?? [];
  const missing = known.filter((name) => !result.marks.has(name));
  // Coverage is meaningless if the hunt stopped at its first failure.
  if (known.length > 0 && (result.finds.length === 0 || flags.keepGoing))
    lines.push(
      `  reached  ${known.length - missing.length} of ${known.length} rare states of the cluster${missing.length > 0 ? `; not ${missing.join(', ')}` : ''}`,
    );
  return `${lines.join('\n')}\n`;
}

/** What a hunt on processes did not prove. */
function processLines(result: HuntResult, { workloads, faults, leftOut }: ProcessPlan): string[] {
  const overloaded = result.marks.get(OVERLOADED)?.seeds ?? 0;
  const untested = [...workloads, ...faults].filter((name) => !result.marks.has(name));
  const lines: string[] = [];
  if (outcomeOfHunt(result) === 'pass' && untested.length > 0)
    lines.push(`  untested ${untested.join(', ')}: in no trial that passed; a longer hunt may reach them`);
  if (outcomeOfHunt(result) === 'pass') lines.push(...leftOutLines(leftOut));
  if (overloaded > 0)
    lines.push(
      `  note     the machine was overloaded during ${counted(overloaded, 'trial')}; missed deadlines there do not count as violations`,
    );
  return lines;
}

function smallLines({ trial, before, after, minimal, scenario }: SmallTrial, flags: HuntFlags): string[] {
  const lines = [
    `  shrunk from ${counted(before.operations, 'operation')} and ${counted(before.faults, 'fault')} to ` +
      `${counted(after.operations, 'operation')} and ${counted(after.faults, 'fault')}` +
      (minimal ? '' : ' (shrinking ran out of time)'),
    ...(scenario === undefined ? [] : [`    scenario ${oneLine(scenario)}`]),
    `    trial    ${trial.id}`,
  ];
  if (trial.reportPath !== null) lines.push(`    report   ${trial.reportPath}`);
  return [...lines, `    again    ${reproCommand(trial.id, flags)}`];
}

function findLines(
  find: SeedFinding,
  stored: KeptFind | undefined,
  bugs: readonly string[],
  flags: HuntFlags,
): string[] {
  const trial = stored?.trial;
  const lines = [`  seed ${find.seed}: ${stored?.sentence ?? describeFinding(find)}`];
  if (trial === undefined) return [...lines, `    again    ${huntAgain(find, bugs, flags)}`];
  lines.push(`    trial    ${trial.id}`);
  if (trial.reportPath !== null) lines.push(`    report   ${trial.reportPath}`);
  return [...lines, `    again    ${reproCommand(trial.id, flags)}`];
}

/** The command that reruns a failing seed whose trial was not stored. */
function huntAgain({ seed }: SeedFinding, bugs: readonly string[], flags: HuntFlags): string {
  const bug = bugs.length === 0 ? [] : ['--bug', bugs.join()];
  const named = (
    ['config', 'world', 'system', 'node', 'network', 'nodes', 'faults', 'workload', 'model', 'expect'] as const
  ).flatMap((name) => {
    const value = flags[name];
    return value === undefined ? [] : [`--${name}`, String(value)];
  });
  const set = Object.entries(flags.set ?? {}).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const time = flags.time === undefined ? [] : ['--time', `${flags.time}ms`];
  return ordealCommand(
    'hunt',
    '--from',
    seed,
    '--seeds',
    1,
    ...named,
    ...set,
    ...bug,
    ...time,
    ...storeWords(flags.store),
  );
}

function shortened(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}

function reproCommand(trial: string, { store }: HuntFlags): string {
  return ordealCommand('repro', trial, ...storeWords(store));
}

function describeFinding(find: SeedFinding): string {
  const oracle = find.oracle === null ? find.outcome : describeOracle(find.oracle);
  return `${oracle}${find.shape === null || find.oracle?.invariant != null ? '' : ` (${find.shape})`}: ${find.summary}`;
}

/** One row of the output of `--bug all`. */
export function asRow(
  result: HuntResult,
  kept: readonly KeptFind[],
  bugs: readonly string[],
  flags: HuntFlags,
): string {
  const [find] = result.finds;
  const missed = result.interrupted ? 'interrupted before anything was found' : 'not found';
  const found = find === undefined ? missed : `seed ${find.seed}, ${shortened(describeFinding(find), 100)}`;
  const after = result.firstFind === null ? '' : `after ${duration(result.firstFind.wallMs / 1000)}: `;
  const [stored] = kept;
  const row = `${bugs.join(',').padEnd(ROW_INDENT)} ${after}${found} (${result.finds.length} of ${counted(result.seeds, 'seed')})\n`;
  if (stored === undefined)
    return find === undefined ? row : `${row}${' '.repeat(ROW_INDENT)} again: ${huntAgain(find, bugs, flags)}\n`;
  const { small: shrunk } = stored;
  const { trial } = shrunk ?? stored;
  const size =
    shrunk === null
      ? ''
      : `, ${counted(shrunk.after.operations, 'operation')} and ${counted(shrunk.after.faults, 'fault')}` +
        (shrunk.minimal ? '' : ' (shrinking ran out of time)');
  return `${row}${' '.repeat(ROW_INDENT)} again: ${reproCommand(trial.id, flags)}${size}\n`;
}

/**
 * Counts the bugs that were found and lists those that were missed. The harmless control is left out. A bug does not count as missed if an
 * interrupt skipped or shortened its hunt.
 */
export function summaryOfAll(
  hunted: readonly { bugs: readonly string[]; result: HuntResult }[],
  asked: readonly (readonly string[])[],
  system?: string,
): string {
  const names = (some: typeof hunted): string => some.map(({ bugs }) => bugs.join()).join(', ');
  const isFound = ({ result }: (typeof hunted)[number]): boolean => result.finds.length > 0;
  const isControl = ({ bugs }: (typeof hunted)[number]): boolean =>
    plantedBugs(system).every(({ name, breaks }) => !bugs.includes(name) || breaks.length === 0);
  const cut = hunted.filter((one) => one.result.interrupted && !isFound(one));
  const told = hunted.filter((one) => !cut.includes(one));
  const untried = asked.slice(hunted.length);
  const interrupted = untried.length > 0 || hunted.some(({ result }) => result.interrupted);
  const planted = told.filter((one) => !isControl(one));
  const missed = planted.filter((one) => !isFound(one));
  const controls = told.filter(isControl);
  const lines = [
    `\n${interrupted ? 'INTERRUPTED: ' : ''}${planted.length - missed.length} of ${counted(planted.length, 'bug')} found`,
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
  return `${lines.join('\n')}\n`;
}

export function asJson(
  result: HuntResult,
  kept: readonly KeptFind[],
  bugs: readonly string[],
  flags: HuntFlags,
  plan?: ProcessPlan,
): object {
  const outcome = outcomeOfHunt(result);
  return {
    outcome,
    valid: outcome === 'violation' ? false : outcome === 'pass' ? true : 'unknown',
    bugs,
    world: plan === undefined ? 'simulator' : 'processes',
    plan: plan ?? null,
    from: flags.from,
    seeds: result.seeds,
    ms: Math.round(result.wallMs),
    cpuMs: Math.round(result.cpuMs),
    virtualMs: Math.round(result.virtualNs / 1e6),
    ops: result.operations,
    outcomes: result.outcomes,
    vacuous: result.vacuous,
    interrupted: result.interrupted,
    firstFind: result.firstFind,
    finds: result.finds.map((find) => {
      const stored = kept.find((candidate) => candidate.find === find);
      return {
        ...find,
        bundle: undefined,
        // Always empty, because hunts no longer try variants of a seed.
        changes: [],
        sentence: stored?.sentence ?? null,
        trial: stored?.trial.id ?? null,
        report: stored?.trial.reportPath ?? null,
        shrunk: stored === undefined ? null : smallJson(stored.small),
      };
    }),
    shrunk: smallJson(kept[0]?.small ?? null),
    spoiled: result.spoiled.map((one) => ({ ...one, bundle: undefined })),
    marks: Object.fromEntries([...result.marks].sort(([a], [b]) => (a < b ? -1 : 1))),
  };
}

function smallJson(small: SmallTrial | null): object | null {
  if (small === null) return null;
  const { before, after, minimal, scenario } = small;
  return { trial: small.trial.id, report: small.trial.reportPath, before, after, minimal, scenario };
}
