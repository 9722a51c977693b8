/**
 * Keeps the repeated first start of a node (world/processes/supervisor/privileges.ts) from hiding a bug. A node that
 * failed twice and then served without the watch on connections may need privileges, or may fail now and then by
 * itself. So before such a trial counts as clean, the whole system is started afresh. This time the node must fail many
 * more times under the watch, and again serve as soon as the watch is lifted.
 */

import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { because, type Reason, reasonFor } from '../history/reasons/reason.ts';
import { MemoryRecorder } from '../history/store/memory-recorder.ts';
import { flushOutputFiles } from '../world/processes/supervisor/output-file.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { startSystem } from './start-system.ts';
import { TrialRun } from './trial-run.ts';

/** Resolves to why the trial cannot pass, if its nodes' need for privileges is not confirmed. */
export async function findUnexplainedStart(
  spec: CompleteSpec,
  { failedStarts }: TrialRun,
  nodeDirectory: string,
): Promise<Reason | undefined> {
  const [first] = failedStarts;
  if (first === undefined) return undefined;
  // The name is short, because the path of a node's Unix socket may have little room left.
  const directory = path.join(nodeDirectory, '2');
  const second = new TrialRun(spec, new MemoryRecorder());
  try {
    mkdirSync(directory);
    const run = await startSystem(spec, { directory, confirmsPrivileges: true }, second.observer);
    await run.stop();
  } catch (error) {
    second.recordFailure(0, reasonFor(error));
  }
  // Nothing masks the secrets in these files, and the reason quotes what matters.
  await flushOutputFiles();
  rmSync(directory, { recursive: true, force: true });
  const cause = second.failures[0]?.reason;
  if (cause?.code === 'start-unexplained') return cause;
  if (cause !== undefined) return because('second-start-failed', { node: first[0], cause: cause.text });
  const [node, output = ''] = [...failedStarts].find(([id]) => !second.failedStarts.has(id)) ?? [];
  return node === undefined ? undefined : because('start-unexplained', { node, output });
}
