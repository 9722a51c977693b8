/**
 * Runs transactions at each isolation level that a system offers. Each trial is first judged against the promised level. It is then judged
 * against strict serializability, to reveal the anomalies that the promised level permits.
 */

import { join } from 'node:path';
import { isAtLeast, LEVEL_NAMES, type LevelName } from '../../checker/isolation/src/index.ts';
import { judge } from '../../checker/judge.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { exitCodeOf, worstOf } from '../../history/outcome.ts';
import type { Store } from '../../history/store/store.ts';
import type { Finding, SurveyedLevel, SurveyedSystem } from '../../reports/isolation/survey.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { anomalySentence } from '../../reports/trial/sentence/sentence.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { runTrial, type TrialResult } from '../../trial/run.ts';
import type { Defined } from '../../trial/spec/definitions.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { optionChoices } from '../../trial/spec/option-choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { trialData } from '../../trial/trial-report.ts';
import { writeWhole } from '../../trial/write-file.ts';

/** A few clients sharing a few lists cause the most conflicts. They expose every anomaly within a second (docs/isolation.md). */
const CLIENTS = 10;

export interface SurveyOptions extends Defined {
  readonly store: Store;
  /** Folder for the reports of the examples. */
  readonly out: string;
  readonly seed: number;
  /** Trials per level. */
  readonly trials: number;
  readonly timeMs: number;
  readonly signal: AbortSignal;
  /** Called before each trial. */
  readonly onTrial: (system: string, level: string | null) => void;
}

export async function surveySystem(name: string, options: SurveyOptions): Promise<SurveyedSystem> {
  const levels: SurveyedLevel[] = [];
  let title = name;
  for (const spec of specsOf(name, options)) {
    const trials: SurveyedTrial[] = [];
    for (let which = 0; which < options.trials && !options.signal.aborted; which++) {
      options.onTrial(name, levelOf(spec));
      trials.push(await surveyTrial({ ...spec, seed: options.seed + which }, options));
    }
    title = trials.map(({ data }) => versionIn(data)).find((version) => version !== null) ?? title;
    if (trials.length > 0) levels.push(levelFrom(spec, trials, options.out));
  }
  return { name, title, levels };
}

/** Builds one spec per isolation level, weakest first. */
function specsOf(system: string, { seed, timeMs, definitions }: SurveyOptions): readonly CompleteSpec[] {
  const shared = {
    ...{ seed, system, definitions, timeMs, workload: 'list-append', clients: CLIENTS, ratePerSecond: 0, faults: [] },
    // There are no faults, so a slow answer only means a busy machine.
    operationTimeoutMs: 30_000,
  };
  const isolationLevels = optionChoices({ system, definitions }).find(({ name }) => name === 'isolation')?.values ?? [];
  if (isolationLevels.length === 0) return [parseSpec(shared)];
  const specs = isolationLevels.map((isolation) => parseSpec({ ...shared, options: { isolation } }));
  return specs.sort((a, b) => LEVEL_NAMES.indexOf(promisedBy(b)) - LEVEL_NAMES.indexOf(promisedBy(a)));
}

const promisedBy = (spec: CompleteSpec): LevelName => systemOf(spec).promises?.isolation ?? 'strict-serializable';

const levelOf = ({ options }: CompleteSpec): string | null => (options?.isolation as string | undefined) ?? null;

interface SurveyedTrial {
  readonly result: TrialResult;
  readonly data: TrialData;
  readonly strictly: Verdict;
}

async function surveyTrial(spec: CompleteSpec, { store, signal }: SurveyOptions): Promise<SurveyedTrial> {
  // Give each trial its own signal, because Node warns when one signal has many listeners.
  const result = await runTrial(spec, { store, signal: AbortSignal.any([signal]) });
  const data = trialData(store, result.id);
  const strictly = await judge(data.operations, { model: 'list-append', everyKind: true });
  return { result, data, strictly };
}

function levelFrom(spec: CompleteSpec, trials: readonly SurveyedTrial[], out: string): SurveyedLevel {
  const promised = promisedBy(spec);
  const found = new Map<Anomaly['shape'], Finding>();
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
    outcome: worstOf(trials.map(({ result }) => result.verdict.outcome)),
    reasons: [...new Set(trials.flatMap(({ result }) => result.verdict.reasons))],
    trials: trials.map(({ result }) => result.id),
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
): Pick<Finding, 'sentence' | 'report'> {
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
  writeWhole(join(out, report), renderReport(about), 'give --out another directory');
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
