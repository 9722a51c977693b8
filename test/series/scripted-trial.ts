/** Stores a trial with a given result, without starting a system. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { judge } from '../../checker/judge.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { because, buildVerdictReasons } from '../../history/reasons/reason.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { StoredRunSettings } from '../../series/executors/stored-run.ts';
import { type RecordedTrial, summarizeTrial } from '../../series/summary.ts';
import { summarizeClientMethods } from '../../trial/client-methods.ts';
import { collectProvenance } from '../../trial/provenance.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import { storedFilesOf } from '../../trial/spec/user-files.ts';
import { saveVerdictAndFinish } from '../../trial/stored.ts';
import { newTrial } from '../history/sample.ts';

/** How each result changes the verdict on the history. */
const VERDICTS = {
  wrong: {},
  pass: { outcome: 'pass', ...buildVerdictReasons([]) },
  vacuous: {
    outcome: 'vacuous',
    ...buildVerdictReasons([because('few-succeeded', { ok: 2, operations: 5, needed: '10' })]),
  },
  broken: { outcome: 'broken', ...buildVerdictReasons([because('other', { cause: 'the client threw a TypeError' })]) },
  interrupted: { outcome: 'unknown', ...buildVerdictReasons([because('interrupted')]) },
  late: {
    outcome: 'violation',
    ...buildVerdictReasons([]),
    anomalies: [
      {
        violation: 'liveness',
        shape: 'no-progress',
        facts: {},
        argument: [],
        core: [],
        culprit: null,
        confirmedBy: null,
        key: null,
        at: 0,
      },
    ],
  },
} satisfies Record<string, Partial<Verdict>>;

export type ScriptedResult = keyof typeof VERDICTS;

function buildHistory({ workload }: CompleteSpec, result: ScriptedResult): Operation[] {
  const isTransaction = workload === 'list-append';
  const write = isTransaction
    ? { f: 'txn', key: null, value: [['append', 'k', 1]], result: [['append', 'k', 1]] }
    : { f: 'write', key: 'k', value: 1, result: null };
  const read = isTransaction
    ? { f: 'txn', key: null, value: [['r', 'k', null]], result: [['r', 'k', [1]]] }
    : { f: 'read', key: 'k', value: null, result: result === 'wrong' ? null : 1 };
  const refused = { ...read, result: null, outcome: 'fail' } as const;
  return [write, read, ...(result === 'vacuous' ? [refused, refused, refused] : [])].map((call, index) => ({
    index,
    process: 0,
    node: 'n1',
    outcome: 'ok',
    error: null,
    invokedAt: index * 2e6,
    completedAt: index * 2e6 + 1e6,
    ...call,
  }));
}

export async function storeScriptedTrial(
  spec: CompleteSpec,
  result: ScriptedResult,
  { store, origin }: StoredRunSettings & { readonly store: ResultsDatabase },
): Promise<RecordedTrial> {
  const { seed, system, world, workload } = spec;
  const id = store.createTrial(
    newTrial({
      spec: spec as unknown as Json,
      seed,
      system,
      world,
      workload,
      nodes: nodesOf(spec),
      provenance: { ...collectProvenance(), projectCommit: null, files: storedFilesOf(spec), ...origin },
    }),
  );
  const operations = buildHistory(spec, result);
  const verdict: Verdict = { ...(await judge(operations, {})), ...VERDICTS[result] };
  mkdirSync(join(store.directory, 'reports'), { recursive: true });
  store.writeOperations(id, operations);
  saveVerdictAndFinish(store, id, verdict, operations);
  return {
    ...summarizeTrial(spec, {
      verdict,
      recording: { operations },
      faults: [],
      virtualNs: 0,
      traceHash: null,
      marks: {},
      methods: summarizeClientMethods([], operations),
    }),
    stored: { id, reportPath: null, reportError: null, interrupted: result === 'interrupted', recordingNs: 0 },
  };
}
