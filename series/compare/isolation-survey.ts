/**
 * Runs transactions at each isolation level that a system offers. Each trial is first judged against the promised
 * level. It is then judged against strict serializability, to reveal the anomalies that the promised level permits.
 */

import { join } from 'node:path';
import { isAtLeast, LEVEL_NAMES, type LevelName } from '../../checker/isolation/src/index.ts';
import { judge } from '../../checker/judge.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { SurveyedLevel, SurveyedSystem, SurveyFinding } from '../../reports/isolation/survey.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { anomalySentence } from '../../reports/trial/sentence/sentence.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { SpecFields } from '../../trial/spec/fields.ts';
import { listOptionChoices } from '../../trial/spec/option-choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { writeAtomically } from '../../trial/write-file.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';

/**
 * A few clients sharing a few lists cause the most conflicts. They expose every anomaly within a second
 * (docs/guides/isolation.md).
 */
const CLIENTS = 10;

export interface SurveyOptions {
  readonly runner: Runner;
  readonly store: ResultsDatabase;
  /** The command's tally, which gets every trial. */
  readonly parent?: Tally;
  /** Folder for the reports of the examples. */
  readonly out: string;
  /** Trials per level. */
  readonly trials: number;
  readonly signal: AbortSignal;
  /** Called before each trial. */
  readonly onTrial: (system: string, level: string | null) => void;
}

/** `specs` are those of one system's levels. */
export async function surveySystem(specs: readonly CompleteSpec[], options: SurveyOptions): Promise<SurveyedSystem> {
  const { runner, store, signal } = options;
  const { system: name } = specs[0] as CompleteSpec;
  const levels: SurveyedLevel[] = [];
  let title = name;
  for (const spec of specs) {
    function* seeds(): Generator<CompleteSpec> {
      for (let which = 0; which < options.trials; which++) {
        options.onTrial(name, levelOf(spec));
        yield { ...spec, seed: spec.seed + which };
      }
    }
    const ran: TrialSummary[] = [];
    const tally = new Tally({ needed: options.trials, parent: options.parent });
    await runSeries(seeds(), runner.executor(spec.world, { purpose: 'single', store }), {
      tally,
      signal,
      onTrial: (trial) => ran.push(trial),
    });
    const trials: SurveyedTrial[] = [];
    for (const { stored } of ran) {
      const data = stored && loadTrialData(store, stored.id);
      if (data)
        trials.push({ data, strictly: await judge(data.operations, { model: 'list-append', everyKind: true }) });
    }
    title = trials.map(({ data }) => versionIn(data)).find((version) => version !== null) ?? title;
    const doubts = ran.flatMap((trial) => trial.reasons.map(({ text }) => text));
    const reasons = [...new Set([...trials.flatMap(otherFailures), ...doubts])];
    if (ran.length > 0) levels.push({ ...levelFrom(spec, trials, options.out), outcome: tally.outcome, reasons });
  }
  return { name, title, levels };
}

/** Failures that have nothing to do with isolation. */
const otherFailures = ({ data }: SurveyedTrial): string[] =>
  data.verdict.anomalies
    .filter(({ violation }) => violation !== 'linearizability')
    .map((anomaly) => anomalySentence(data, anomaly));

/** Builds one spec per isolation level, weakest first. The levels take the place of a model and a promise. */
export function levelSpecs({ model: _model, expect: _expect, ...given }: SpecFields): readonly CompleteSpec[] {
  const shared = {
    ...{ ...given, workload: 'list-append', clients: CLIENTS, ratePerSecond: 0, faults: [] },
    // There are no faults, so a slow answer only means a busy machine.
    operationTimeoutMs: 30_000,
  };
  const levels = listOptionChoices(given).find(({ name }) => name === 'isolation')?.values ?? [];
  if (levels.length === 0) return [parseSpec(shared)];
  const specs = levels.map((isolation) => parseSpec({ ...shared, options: { ...given.options, isolation } }));
  return specs.sort((a, b) => LEVEL_NAMES.indexOf(promisedBy(b)) - LEVEL_NAMES.indexOf(promisedBy(a)));
}

const promisedBy = (spec: CompleteSpec): LevelName => systemOf(spec).promises?.isolation ?? 'strict-serializable';

const levelOf = ({ options }: CompleteSpec): string | null => (options?.isolation as string | undefined) ?? null;

interface SurveyedTrial {
  readonly data: TrialData;
  readonly strictly: Verdict;
}

function levelFrom(
  spec: CompleteSpec,
  trials: readonly SurveyedTrial[],
  out: string,
): Omit<SurveyedLevel, 'outcome' | 'reasons'> {
  const promised = promisedBy(spec);
  const found = new Map<Anomaly['shape'], SurveyFinding>();
  for (const { data, strictly } of trials)
    for (const anomaly of strictly.anomalies) {
      const { shape: kind } = anomaly;
      const example = strictly.isolation?.anomalies[Number(anomaly.facts.example)];
      const before = found.get(kind);
      found.set(kind, {
        ...(before ?? { kind, ...exampleOf(anomaly, { ...data, verdict: strictly }, spec, out) }),
        count: (example?.count ?? 1) + (before?.count ?? 0),
        forbidden: before?.forbidden === true || (example !== undefined && isAtLeast(promised, example.breaks)),
      });
    }
  const held = trials.map(({ strictly }) => strictly.isolation?.strongest ?? 'none');
  return {
    name: levelOf(spec),
    promised,
    held: held.sort((a, b) => placeOf(b) - placeOf(a))[0] ?? 'none',
    trials: trials.map(({ data }) => data.trial.id),
    transactions: trials.reduce((sum, { strictly }) => sum + strictly.statistics.ok, 0),
    findings: [...found.values()],
  };
}

/** Ranks the levels, strongest first. */
const placeOf = (level: LevelName | 'none'): number =>
  level === 'none' ? LEVEL_NAMES.length : LEVEL_NAMES.indexOf(level);

/** Writes a report about this anomaly alone. */
function exampleOf(
  anomaly: Anomaly,
  data: TrialData,
  spec: CompleteSpec,
  out: string,
): Pick<SurveyFinding, 'sentence' | 'report'> {
  const report = `reports/${[spec.system, levelOf(spec) ?? 'all', anomaly.shape].join('-').replace(/[^\w-]/g, '-')}.html`;
  const about: TrialData = {
    ...data,
    verdict: { ...data.verdict, anomalies: [anomaly] },
    trial: { ...data.trial, outcome: 'violation', exitCode: exitCodeOf('violation') },
    // The history may pass at the promised level, so remove --expect from the command.
    repeat: data.repeat
      .filter(({ name }) => name === 'check')
      .map((command) => ({ ...command, command: command.command.replace(/ --expect \S+/, ''), expect: null })),
  };
  writeAtomically(join(out, report), renderReport(about), 'give --out another directory');
  return { sentence: anomalySentence(about, anomaly), report };
}

/** The name and version that the server logs at startup. */
function versionIn({ logs, trial }: TrialData): string | null {
  const version = new RegExp(`\\b(${trial.system}\\w*) (\\d+(?:\\.\\d+)+)`, 'i');
  for (const { text } of logs) {
    const [, name, number] = version.exec(text) ?? [];
    if (name !== undefined) return `${name} ${number}`;
  }
  return null;
}
