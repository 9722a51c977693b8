/** `ordeal run`: one trial. */

import { readFileSync } from 'node:fs';
import { Command, Option } from 'commander';
import { kindOf } from '../checker/explain/kinds.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { commonError } from '../history/common-error.ts';
import { EXIT_INTERRUPTED, exitCodeOf } from '../history/outcome.ts';
import { hasReason } from '../history/reasons/reason.ts';
import { openStore } from '../history/store/store.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { moment } from '../reports/times.ts';
import { covered, NO_PEER_CONNECTED, notCovered } from '../reports/trial/coverage-words.ts';
import { figureRows } from '../reports/trial/figure-words.ts';
import { levelsOf } from '../reports/trial/sentence/levels.ts';
import { powerLossNotes } from '../reports/trial/sentence/power-loss.ts';
import { headedVerdict } from '../reports/trial/sentence/sentence.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { plural } from '../reports/wording.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { oneLine } from '../runtime/visible.ts';
import { SEED_MAX } from '../seed/draw.ts';
import { SYSTEMS } from '../systems/registry.ts';
import { WORLD_KINDS } from '../systems/running-system.ts';
import { InputError } from '../trial/input-error.ts';
import { openProject, respelled, useProject } from '../trial/project/project.ts';
import { loadSpec, loadTrial } from '../trial/project/recorded.ts';
import { runTrial, type TrialResult } from '../trial/run.ts';
import { type Choice, systemChoices, trialChoices } from '../trial/spec/choices.ts';
import type { Defined } from '../trial/spec/definitions.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import { defaultFaults, leftOutOfAll, requireEquipment } from '../trial/spec/possible-faults.ts';
import type { CompleteSpec, SpecInput } from '../trial/spec/schema.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { trialData } from '../trial/trial-report.ts';
import { describeOracle, oracleOf } from '../trial/verdict/oracle.ts';
import { onEnding } from './ending.ts';
import {
  appendingFlag,
  DEFAULT_STORE,
  durationFlag,
  durationRangeFlag,
  integerFlag,
  listFlag,
  settingFlag,
  storeWords,
} from './flags.ts';
import { runInNetwork } from './network.ts';
import { complain, print, printJson, say } from './print.ts';
import { progressLine } from './progress.ts';
import { configOption } from './project-flags.ts';

interface RunFlags extends Defined {
  readonly config?: string;
  readonly world?: string;
  readonly system?: string;
  readonly nodes?: number;
  readonly spares?: number;
  readonly node?: string;
  readonly network?: string;
  readonly set?: Record<string, string>;
  readonly workload?: string;
  readonly model?: string;
  readonly expect?: string;
  readonly clients?: number;
  readonly rate?: number;
  readonly keys?: number;
  readonly opsPerKey?: number;
  readonly faults?: string[];
  readonly time?: number;
  readonly startTime?: number;
  readonly faultTime?: [number, number];
  readonly recoveryTime?: number;
  readonly failFast?: boolean;
  readonly opTimeout?: number;
  readonly reads?: string;
  readonly seed?: number;
  readonly bug?: string[];
  readonly spec?: string;
  readonly specOf?: string;
  readonly store: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const EXAMPLES = `
Examples:
  ordeal run                                       five real processes for 20 s: partitions, kills, pauses, clock skew
  ordeal run --faults none --rate 0 --clients 64   no faults, as fast as it goes
  ordeal run --bug follower-read                   a planted bug: see a violation and its report
  ordeal run --spec-of latest                      the last trial once more, from its stored spec
  ordeal run --system ./my-store.js                a store of your own, described by a system file
  ordeal run --system etcd --faults partition --set reads=serializable   reads that may be stale, as etcd documents

Faults are generated from the seed, so the same seed gives the same schedule. Without concurrent operations, a
trial cannot pass: it is "vacuous" (inconclusive, exit code 3).`;

export function runCommand(finished: (exitCode: number) => void): Command {
  return new Command('run')
    .description('run one trial: start a cluster, run clients, inject faults, check the history, write a report')
    .addOption(configOption())
    .option('--world <kind>', `where it runs: ${WORLD_KINDS.join(' or ')} (default: processes)`)
    .option(
      '--system <name>',
      'system under test: a name or a file of your own (default: the one in ordeal.yaml, or raft, the built-in cluster)',
    )
    .option('--node <program>', 'a node that speaks the Maelstrom protocol (./node.py); implies --system maelstrom')
    .option('--set <name=value>', "set one of the system's options; repeatable", settingFlag)
    .option('--nodes <n>', 'size of the cluster (default: 5, unless the system sets its own)', integerFlag)
    .option(
      '--spares <n>',
      'spare nodes that can join the cluster (default: 0; 1 if disks are wiped or damaged)',
      integerFlag,
    )
    .addOption(
      new Option(
        '--network <kind>',
        'how to inject network faults between nodes that run as commands: proxies, or Linux namespaces and a ' +
          'firewall, for nodes whose peer addresses cannot be configured (default: proxies)',
      ).choices(['proxies', 'namespaces']),
    )
    .option('--workload <name>', 'what clients do: a name or a file of your own (default: register)')
    .option('--model <name>', "model to check against: a name or a file of your own (default: the workload's)")
    .option(
      '--expect <level>',
      "promise required to pass. For transactions, an isolation level (default: the system's); for registers, sequential, read-your-writes or monotonic-reads (default: linearizable)",
      appendingFlag,
    )
    .option('--clients <n>', 'concurrent clients (default: 15)', integerFlag)
    .option('--rate <n>', 'total operations per second; 0: as fast as possible (default: 400)', integerFlag)
    .option('--keys <n>', 'keys in use at the same time (default: 4)', integerFlag)
    .option('--ops-per-key <n>', 'operations before a key is retired (default: 500)', integerFlag)
    .option('--faults <list>', 'kinds of faults, "all" or "none" (default: partition,kill,pause,clock)', listFlag)
    .option(
      '--time <duration>',
      'how long clients and faults run (default: 20s; longer if failovers are slow)',
      durationFlag,
    )
    .option(
      '--fault-time <duration>',
      'how long each fault lasts: 15s, or 5s-30s (default: short and long ones)',
      durationRangeFlag,
    )
    .option(
      '--recovery-time <duration>',
      'how long the system may take to serve while no fault is active (default: 30s)',
      durationFlag,
    )
    .option('--fail-fast', 'end a trial on processes at its first violation')
    .option(
      '--start-time <duration>',
      "how long a node may take to become ready (default: the system's, or 30s)",
      durationFlag,
    )
    .option('--op-timeout <duration>', 'client timeout per operation (default: 1s)', durationFlag)
    .option('--reads <how>', 'read-index or lease (default: read-index)')
    .option('--seed <n>', 'random seed (default: a new one, which is printed)', integerFlag)
    .option('--bug <names>', 'switch planted bugs on', listFlag)
    .option('--spec <file>', 'a spec as JSON; flags override its fields')
    .option('--spec-of <trial>', 'the spec of an earlier trial ("latest", or part of its name); flags override')
    .option('--store <dir>', 'directory of the store and its reports', DEFAULT_STORE)
    .option('--json', 'print one JSON object instead of text')
    .option('--quiet', 'no progress on standard error')
    .addHelpText('after', ({ command }) => `${choicesText(command.opts<RunFlags>().system)}${EXAMPLES}`)
    .action(async (flags: RunFlags) => finished(await run(flags)));
}

/** Lists systems, faults and workloads. With `--system`, lists only the faults and workloads that it supports. */
function choicesText(system?: string): string {
  const { faults, workloads } = trialChoices(system);
  const width = Math.max(...[...faults, ...workloads].map(({ name }) => name.length)) + 2;
  const list = (title: string, choices: readonly Choice[]): string =>
    `\n${title}:\n${choices.map(({ name, summary }) => `  ${name.padEnd(width)}${summary}\n`).join('')}`;
  const [title, fitting] = SYSTEMS.has(system ?? '')
    ? ['', ` for ${system}`]
    : [list('Systems (ordeal run --system NAME --help lists only what that system supports)', systemChoices()), ''];
  return `${title}${list(`Faults${fitting}`, faults)}${list(`Workloads${fitting}`, workloads)}`;
}

async function run(typed: RunFlags): Promise<number> {
  const { flags, base } = await startingPoint(typed);
  const spec = specFromFlags(flags, base);
  if (flags.failFast && spec.world === 'simulator')
    complain('--fail-fast has no effect in the simulator, where a seed always gives the same whole trial');
  if (flags.network === 'namespaces' && !systemOf(spec).usesNetworkMode)
    throw new InputError(`--network namespaces: the system "${spec.system}" has a network of its own`);
  const exitCode = await runInNetwork(flags.network);
  if (exitCode !== null) return exitCode;
  return runAndPrint(spec, flags);
}

export type OutputFlags = Pick<RunFlags, 'store' | 'json' | 'quiet' | 'failFast' | 'faults'>;

/** Runs a trial with a progress line, prints its verdict and returns the exit code. */
export async function runAndPrint(spec: CompleteSpec, flags: OutputFlags): Promise<number> {
  requireEquipment(spec);
  const store = openStore(flags.store, 'write');
  try {
    const interrupt = new AbortController();
    const stopListening = onEnding(() => interrupt.abort());
    const line = progressLine(process.stderr);
    if (!flags.quiet) say(`${announce(spec, flags.faults)}\n`);
    const began = performance.now();
    const { failFast = false } = flags;
    const onViolation = (anomaly: Anomaly): void => {
      line.clear();
      say(`${earlyWarning(anomaly, failFast)}\n`);
    };
    const telling = flags.quiet ? {} : { onProgress: line.update, onViolation };
    const result = await runTrial(spec, { store, signal: interrupt.signal, failFast, ...telling });
    stopListening();
    line.clear();
    const ms = Math.round(performance.now() - began);
    const data = trialData(store, result.id);
    const { whole: sentence, body } = headedVerdict(data);
    const powerLoss = powerLossNotes(data);
    if (flags.json) printJson({ ...asJson(result, spec, ms, sentence), ...(powerLoss.length > 0 && { powerLoss }) });
    else
      print(
        asText(result, spec, result.verdict.outcome === 'violation' ? sentence : body, noteOnErrors(data), powerLoss),
      );
    if (result.reportError !== null) tellUndrawn(result.id, result.reportError, flags.store);
    return result.interrupted ? EXIT_INTERRUPTED : exitCodeOf(result.verdict.outcome);
  } finally {
    store.close();
  }
}

/** The flag that sets a field of the spec. */
const FLAG_OF = {
  world: '--world',
  system: '--system',
  nodes: '--nodes',
  spares: '--spares',
  options: '--set',
  workload: '--workload',
  model: '--model',
  expect: '--expect',
  clients: '--clients',
  ratePerSecond: '--rate',
  keys: '--keys',
  operationsPerKey: '--ops-per-key',
  faults: '--faults',
  timeMs: '--time',
  faultTimeMs: '--fault-time',
  recoveryMs: '--recovery-time',
  startMs: '--start-time',
  operationTimeoutMs: '--op-timeout',
  reads: '--reads',
  seed: '--seed',
  bugs: '--bug',
} as const;

/** Builds the spec. Flags take priority, then a spec file or an earlier trial's spec, then the defaults. */
function specFromFlags(flags: RunFlags, base: Record<string, unknown>): CompleteSpec {
  const given: Record<keyof typeof FLAG_OF, unknown> = {
    world: flags.world,
    system: flags.system,
    nodes: flags.nodes,
    spares: flags.spares,
    options: flags.node === undefined ? flags.set : { ...flags.set, node: flags.node },
    workload: flags.workload,
    model: flags.model,
    expect: flags.expect,
    clients: flags.clients,
    ratePerSecond: flags.rate,
    keys: flags.keys,
    operationsPerKey: flags.opsPerKey,
    faults: flags.faults === undefined ? undefined : expandFaults(flags.faults),
    timeMs: flags.time,
    faultTimeMs: flags.faultTime,
    recoveryMs: flags.recoveryTime,
    startMs: flags.startTime,
    operationTimeoutMs: flags.opTimeout,
    reads: flags.reads,
    seed: flags.seed,
    bugs: flags.bug,
  };
  const set = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  if (flags.time !== undefined) delete base.overtimeMs;
  // Regenerate the schedule if a flag overrides one of its inputs. A handwritten spec may leave some of them to the flags.
  const overridden = ['timeMs', 'seed', 'nodes', 'spares'].filter((field) => field in base);
  const isOtherSystem = flags.specOf !== undefined && base.system !== flags.system;
  const inputs = ['faults', 'faultTimeMs', ...overridden, ...(isOtherSystem ? ['system'] : [])];
  const changed = inputs.filter((field) => field in set);
  const redrawn = changed.length > 0 ? { schedule: null } : {};
  if (changed.length > 0 && (base.schedule ?? null) !== null && !flags.quiet)
    complain(
      `${changed.map((field) => FLAG_OF[field as keyof typeof FLAG_OF]).join(', ')} replaces the schedule of --spec with a new one`,
    );
  const spec: Partial<SpecInput> = { seed: freshSeed(), ...base, ...set, ...redrawn };
  const nameOf = (field: string): string => (field in set ? (FLAG_OF[field as keyof typeof FLAG_OF] ?? field) : field);
  return parseSpec(spec, nameOf);
}

export function expandFaults(names: readonly string[]): string[] {
  if (names.length === 1 && names[0] === 'none') return [];
  return [...names];
}

function readSpecFile(path: string): Record<string, unknown> {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    const missing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    const why = missing ? 'there is no such file' : error instanceof Error ? error.message : String(error);
    throw new InputError(`cannot read the spec ${path}: ${why}`);
  }
  try {
    const parsed: unknown = JSON.parse(text);
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) return { ...parsed };
  } catch (error) {
    throw new InputError(`the spec ${path} is not JSON: ${error instanceof Error ? error.message : String(error)}`);
  }
  throw new InputError(`the spec ${path} must be one JSON object`);
}

/** The spec that flags override, from `--spec` and `--spec-of`; without them, the configuration completes the flags. Loads the files. */
async function startingPoint(typed: RunFlags): Promise<{ flags: RunFlags; base: Record<string, unknown> }> {
  if (typed.spec === undefined && typed.specOf === undefined) {
    const flags = await useProject(typed);
    return { flags, base: { definitions: flags.definitions } };
  }
  const { config } = openProject(typed.config);
  const written = typed.spec === undefined ? {} : readSpecFile(typed.spec);
  const named = respelled(typed, '.');
  if (typed.specOf === undefined) {
    const base = (await loadSpec(written, typed)) as Record<string, unknown>;
    return startingFrom(base, named, base.system === config.system ? config.network : undefined);
  }
  const store = openStore(typed.store, 'read');
  try {
    const recorded = store.getTrial(typed.specOf);
    const { trial, changes } = await loadTrial(store, recorded, typed);
    for (const { text } of changes) complain(text);
    const isSame = trial.system === recorded.system;
    const spec = (isSame ? trial : recorded).spec as object;
    return startingFrom(
      { ...written, ...spec, definitions: trial.definitions },
      named,
      isSame ? trial.provenance.network : undefined,
    );
  } finally {
    store.close();
  }
}

/** Keeps the spec's network and its other options, unless flags name another system. */
function startingFrom(base: Record<string, unknown>, flags: RunFlags, network: unknown) {
  const set = (flags.system ?? base.system) === base.system ? (base.options as RunFlags['set']) : undefined;
  return {
    flags: { ...(typeof network === 'string' && { network }), ...flags, ...(flags.set && set && { set }) },
    base,
  };
}

/** Picks a random seed that is short enough to type. A keyed draw won't work here, because there is no seed yet. */
export function freshSeed(): number {
  return Math.floor(Math.random() * Math.min(1e9, SEED_MAX));
}

function announce(spec: CompleteSpec, named: readonly string[] | undefined): string {
  const bugs = spec.bugs.length === 0 ? '' : `, with the bug ${spec.bugs.join(' and ')}`;
  const faults = spec.faults.length === 0 ? 'no faults' : spec.faults.join(', ');
  const rate = spec.ratePerSecond === 0 && !spec.idle ? 'full speed' : `${spec.ratePerSecond} ops/s`;
  const leftOut = named === undefined ? defaultFaults(spec).leftOut.filter((name) => !spec.faults.includes(name)) : [];
  const notInAll = named?.includes('all') ? [...leftOutOfAll(spec)].filter(([name]) => !named.includes(name)) : [];
  const without = leftOut.length === 0 ? '' : ` (not with ${spec.system}: ${leftOut.join(', ')})`;
  return (
    `seed ${spec.seed}: ${plural(spec.nodes, 'node')} (${spec.world}), ${plural(spec.clients, 'client')} at ${rate} for ${spec.timeMs / 1000} s; ` +
    `${faults}${without}${bugs}` +
    notInAll.map(([name, why]) => `\n  left out: ${name} ${oneLine(why)}`).join('')
  );
}

function earlyWarning(anomaly: Anomaly, failFast: boolean): string {
  const key = anomaly.key === null ? '' : ` on key ${anomaly.key}`;
  const next = failFast ? 'ending the trial' : 'the trial goes on (Ctrl-C or --fail-fast ends it)';
  return oneLine(`violation at ${moment(anomaly.at)}: ${kindOf(anomaly).title}${key}; ${next}`);
}

function coverageLines({ outcome, coverage }: TrialResult['verdict'], nodes: number): string[] {
  if (outcome === 'violation' && coverage?.peersConnected === false) return [`  note    ${NO_PEER_CONNECTED}`];
  if (outcome !== 'pass' || coverage === undefined) return [];
  const gaps = notCovered(coverage, nodes);
  return [`  covered ${covered(coverage)}`, ...(gaps.length === 0 ? [] : [`  gaps    ${gaps.join('; ')}`])];
}

/** If most operations failed, names the most common error. That error may point to a mistake in the system file. */
function noteOnErrors({ operations, trial, verdict }: TrialData): string | null {
  if (trial.outcome === 'violation' || verdict.misunderstanding !== undefined) return null;
  const failed = operations.filter(({ outcome }) => outcome !== 'ok').length;
  const common = commonError(operations);
  if (common === undefined || failed <= operations.length / 2) return null;
  const [error, times] = common;
  return `${failed} of ${operations.length} operations did not succeed; ${times} of them: ${oneLine(error)}`;
}

function asText(
  result: TrialResult,
  spec: CompleteSpec,
  sentence: string,
  note: string | null,
  powerLoss: readonly string[],
): string {
  const levels = levelsOf(result.verdict);
  const { isolation, statistics } = result.verdict;
  const { ok, fail, info, keys, ms } = statistics;
  const on = isolation === undefined ? ` on ${plural(keys, 'key')}` : '';
  const lines = [
    `${result.verdict.outcome.toUpperCase()}  ${sentence}`,
    ...(levels === null ? [] : [`  levels  ${levels}`]),
    ...powerLoss.map((line) => `  disk    ${oneLine(line)}`),
    ...figureRows(result.verdict.figures).map(
      ([name, text], at) => `  ${at === 0 ? 'figures' : '       '} ${name.toLowerCase()}: ${text}`,
    ),
    ...coverageLines(result.verdict, spec.nodes),
    `  trial   ${result.id}`,
    `  judged  ${ok} ok, ${fail} fail, ${info} info${on} in ${(ms / 1000).toFixed(2)} s`,
    ...(result.traceHash === null ? [] : [`  trace   ${result.traceHash}`]),
    `  report  ${result.reportPath ?? 'NONE: it could not be rendered'}`,
    ...(note === null ? [] : [`  note    ${note}`]),
    ...(isForWantOfTime(result) ? ['  hint    a longer trial gives each kind of fault more chances: --time 30s'] : []),
  ];
  return `${lines.join('\n')}\n`;
}

/** A rendering failure changes neither verdict nor exit code, but the user must know that the report is missing. */
function tellUndrawn(trial: string, why: string, store: string): void {
  complain(`THE REPORT COULD NOT BE DRAWN: ${why}`);
  const command = ordealCommand('report', trial, ...storeWords(store));
  complain(`the verdict and the record are stored; after fixing the problem, run: ${command}`);
}

/** Whether some kind of fault had no effect, possibly because the trial was too short. */
function isForWantOfTime({ verdict, durationNs }: TrialResult): boolean {
  return (
    verdict.outcome === 'vacuous' &&
    durationNs < 30e9 &&
    verdict.coverage?.peersConnected !== false &&
    hasReason(verdict, 'fault-never-happened', 'fault-without-effect')
  );
}

function asJson(result: TrialResult, spec: CompleteSpec, ms: number, sentence: string): object {
  const { verdict } = result;
  const oracle = oracleOf(verdict);
  return {
    trial: result.id,
    valid: validityOf(verdict.outcome),
    outcome: verdict.outcome,
    oracle: oracle === null ? null : describeOracle(oracle),
    sentence,
    reasons: verdict.reasons,
    coverage: verdict.coverage ?? null,
    ...(verdict.figures && { figures: verdict.figures }),
    misunderstanding: verdict.misunderstanding ?? null,
    seed: spec.seed,
    world: spec.world,
    workload: spec.workload,
    bugs: spec.bugs,
    ops: verdict.statistics.operations,
    ...counts(verdict.statistics),
    ms,
    trialMs: Math.round(result.durationNs / 1e6),
    checkMs: Math.round(verdict.statistics.ms),
    recordingMs: Math.round(result.recordingNs / 1e6),
    traceHash: result.traceHash,
    report: result.reportPath,
    reportError: result.reportError,
  };
}

function counts({ ok, fail, info }: TrialResult['verdict']['statistics']): object {
  return { ok, fail, info };
}

/** Returns true only for a pass. An empty or interrupted history may be linearizable, but that proves nothing. */
function validityOf(outcome: TrialOutcome): boolean | 'unknown' {
  if (outcome === 'pass') return true;
  return outcome === 'violation' ? false : 'unknown';
}
