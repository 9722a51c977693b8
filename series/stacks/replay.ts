/**
 * Replays a trial, and reads the stack at each of the given points. The replay blocks at each stop, so it runs in a
 * child process (executors/stacks-main.ts), which can be killed at any moment.
 */

import type { CallFrame, NativeStacks } from '../../history/io-events.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { TaskProcess } from '../../runtime/process/task-process.ts';
import { findProgram } from '../../systems/installed-server.ts';
import type { ImageCache } from '../../trial/images/cache.ts';
import { projectRoot } from '../../trial/project/root.ts';
import type { SimulatedTrial } from '../../trial/simulated.ts';
import { filesOf, type UserFileRecord } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { StopPoint, StoppedProcess } from '../../world/simulator/debug-stops.ts';
import type { NativeCode } from '../../world/simulator/servers/io/native-code.ts';
import { StackReader } from './stack-reader.ts';

/** What it takes to replay a violation of simulated servers for its stacks. */
export interface ReplayInput extends Pick<SimulatedTrial, 'traceHash' | 'inherited' | 'resumedAt'> {
  readonly spec: CompleteSpec;
  readonly nativeCode: NativeCode;
  readonly images?: ImageCache | undefined;
}

/** Undefined unless the run has noted its native code, as simulated servers do in a run with details. */
export const buildReplayInput = (
  spec: CompleteSpec,
  { nativeCode, inherited, traceHash, resumedAt }: SimulatedTrial,
): ReplayInput | undefined => nativeCode && { spec, inherited, traceHash, resumedAt, nativeCode };

export interface StacksTask extends Pick<ReplayInput, 'spec' | 'inherited' | 'images' | 'resumedAt'> {
  readonly files: readonly UserFileRecord[];
  readonly points: readonly StopPoint[];
}

export interface ReplayedStacks extends Pick<NativeStacks, 'problem'> {
  /** Empty after a problem: only the recorded trace shows that the points were those of the trial. */
  readonly stacks: ReadonlyMap<StopPoint, readonly CallFrame[]>;
}

const SLACK_MS = 60_000;

/** Ends a replay that takes much longer than its trial and that trial's reruns, which began at `startedAt`. */
export const limitReplay = (startedAt: number, ...signals: (AbortSignal | undefined)[]): AbortSignal =>
  abortAfter(performance.now() - startedAt + SLACK_MS, ...signals.filter((signal) => signal !== undefined));

const failWith = (problem: NonNullable<NativeStacks['problem']>): ReplayedStacks => ({ stacks: new Map(), problem });

export async function replayForStacks(
  { traceHash, nativeCode: _, ...task }: ReplayInput,
  points: readonly StopPoint[],
  signal: AbortSignal,
): Promise<ReplayedStacks> {
  if (points.length === 0) return { stacks: new Map() };
  const gdb = findProgram('gdb');
  if (gdb === null) return failWith('no-gdb');
  if (signal.aborted) return failWith('stopped');
  const reader = new StackReader(gdb, projectRoot());
  const child = new TaskProcess<StacksTask, StoppedProcess, string>('stacks-child.mjs', {
    env: { ...process.env, ORDEAL_PROJECT: projectRoot() },
  });
  const kill = (): void => child.stop(0);
  signal.addEventListener('abort', kill);
  let hasGdbFailed = false;
  try {
    const end = await child.run({ ...task, files: filesOf(task.spec), points }, Infinity, (stopped) => {
      reader.read(stopped).catch(() => {
        hasGdbFailed = true;
        kill();
      });
    });
    // A failed read lets the process go on, so a short replay may reach its end before it is killed.
    if (hasGdbFailed && !signal.aborted) return failWith('gdb-failed');
    const stacks = end.result === traceHash ? await reader.finish(signal) : undefined;
    // A stop during `finish` leaves lines uncorrected, and those are part of a crash's id.
    if (signal.aborted) return failWith('stopped');
    if (stacks !== undefined) return { stacks };
    return failWith(end.result === undefined ? 'gdb-failed' : 'other-trace');
  } finally {
    signal.removeEventListener('abort', kill);
    reader.close();
    await child.close();
  }
}
