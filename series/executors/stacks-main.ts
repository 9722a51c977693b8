/** Entry point of the process that replays a trial for its stacks (../stacks/replay.ts). Its result is the trace. */

import { serveTasks } from '../../runtime/process/serve-tasks.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import type { StoppedProcess } from '../../world/simulator/debug-stops.ts';
import type { StacksTask } from '../stacks/replay.ts';

serveTasks<StacksTask, StoppedProcess, string>(async (task, _signal, onStopped) => {
  const { files, inherited, images, points } = task;
  const spec = { ...task.spec, definitions: await loadDefinitions(files) };
  const { traceHash, resumedAt } = await simulateTrial(spec, {
    debug: { gdb: { points, onStopped } },
    inherited,
    images,
  });
  // Points are counted from where a run begins.
  return resumedAt === task.resumedAt ? traceHash : '';
}, 0);
