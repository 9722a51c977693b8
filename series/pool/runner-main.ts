/** A process of the pool. It runs one trial at a time in a scratch store, and returns the trials that matter as bundles. */

import { mkdirSync, rmSync } from 'node:fs';
import { packBundle } from '../../history/bundle/bundle.ts';
import { reasonsOf } from '../../history/reasons/reason.ts';
import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { openStore } from '../../history/store/store.ts';
import { endWithParent } from '../../runtime/end-with-parent.ts';
import { messageOf } from '../../runtime/user-answers.ts';
import { chooseRoot } from '../../trial/project/root.ts';
import { runTrial } from '../../trial/run.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { startSystem } from '../../trial/start-system.ts';
import { TrialRun } from '../../trial/trial-run.ts';
import { oracleOf } from '../../trial/verdict/oracle.ts';
import { type Request, type TrialSummary, withoutTrial } from './messages.ts';

/** If the parent is killed, this much time is left to stop the nodes and delete their data. */
const CLEAN_UP_MS = 3000;

const [scratch = '', root = '.'] = process.argv.slice(2);
let stop = new AbortController();
let working: Promise<unknown> = Promise.resolve();

async function run(spec: CompleteSpec): Promise<TrialSummary> {
  const store = openStore(scratch, 'write');
  try {
    const { signal } = stop;
    const { id, verdict, durationNs } = await runTrial(spec, { store, signal, failFast: true, report: false });
    const { outcome, anomalies, reasons, statistics } = verdict;
    const isKept = outcome !== 'pass' && outcome !== 'vacuous' && !signal.aborted;
    return {
      outcome,
      oracle: oracleOf(verdict),
      shape: anomalies[0]?.shape ?? null,
      summary: anomalies[0]?.argument[0]?.text ?? reasons.slice(0, 3).join('; '),
      reason: reasonsOf(verdict)[0],
      operations: statistics.operations,
      durationNs,
      ...(isKept && { bundle: packBundle(store, id).toString('base64') }),
    };
  } finally {
    store.close();
  }
}

async function listMethods(spec: CompleteSpec): Promise<TrialSummary> {
  const started = await startSystem(spec, scratch, new TrialRun(spec, new MemoryRecorder()).observer);
  await started.stop();
  return { ...withoutTrial('vacuous', ''), methods: [...started.system.operations] };
}

async function answer({ spec, files, onlyStart }: Request): Promise<TrialSummary> {
  stop = new AbortController();
  try {
    mkdirSync(scratch);
    const defined = { ...spec, definitions: await definitionsOf(files) };
    return await (onlyStart ? listMethods(defined) : run(defined));
  } catch (error) {
    return withoutTrial('broken', messageOf(error));
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
  }
}

chooseRoot(root);
endWithParent(process.ppid, CLEAN_UP_MS);
process.on('message', (message: Request | 'stop') => {
  if (message === 'stop') stop.abort();
  else working = answer(message).then((summary) => process.connected && process.send?.(summary));
});
process.on('disconnect', () => {
  stop.abort();
  void working.finally(() => process.exit(0));
});
