/**
 * Completes the stored I/O events of a violation: those that its report shows get their native stacks, from one replay,
 * and the lines of their source. It runs in the process that ran the trial, since only that knows all its secrets.
 */

import path from 'node:path';
import { listStepEvents } from '../../diagnosis/io/crash/interrupted-step.ts';
import { diagnoseEvents } from '../../diagnosis/io/diagnose-events.ts';
import { selectOwnFrames } from '../../diagnosis/io/own-frames.ts';
import { type CallFrame, CLIENT_NODE, type IoEvent } from '../../history/io-events.ts';
import { nodeFilesOf } from '../../history/store/node-files.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { maskStack } from '../../trial/masking/io-events.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { RelativePaths } from '../../trial/relative-paths.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import type { StopPoint } from '../../world/simulator/debug-stops.ts';
import type { NativeCode } from '../../world/simulator/servers/io/native-code.ts';
import { listOwnBinaries, type OwnBinary } from './binaries.ts';
import { planCrashes } from './crashes.ts';
import type { ReplayInput } from './replay.ts';
import { replayForStacks } from './replay.ts';
import { addSourceLines } from './source-lines.ts';

/** Never rejects: the verdict and the report stand without stacks. */
export async function addStacks(
  database: ResultsDatabase,
  id: string,
  input: ReplayInput,
  signal: AbortSignal,
): Promise<void> {
  try {
    const data = loadTrialData(database, id);
    const diagnosis = diagnoseEvents(data);
    if (data.io === undefined || diagnosis === null) return;
    const shown = [...diagnosis.expanded, ...listStepEvents(diagnosis.step)]
      .flatMap((event) => [event, diagnosis.focus.receives.get(event) ?? event])
      .filter(({ node }) => node !== CLIENT_NODE);
    const { points, plannedCrashes, stripped } = planStops(input.nativeCode, shown, data.nodeEvents);
    const { stacks, problem } = await replayForStacks(input, points, signal);

    const root = projectRoot();
    const paths = new RelativePaths(input.spec, nodeFilesOf(database.directory, id));
    const toStoredStack = (stack: readonly CallFrame[]): CallFrame[] => maskStack(addSourceLines(stack, root), paths);
    const shownNumbers = new Set(shown.map(({ number }) => number));
    const events = data.io.events.map((event) => {
      if (!shownNumbers.has(event.number)) return event;
      const stack = event.stack ?? stacks.get(event.number);
      const wakePoint = input.nativeCode.callers.get(event.number)?.wakePoint;
      const wakerStack = wakePoint ? stacks.get(wakePoint) : undefined;
      return {
        ...event,
        ...(stack && { stack: toStoredStack(stack) }),
        ...(wakerStack && { wakerStack: toStoredStack(wakerStack) }),
      };
    });
    const crashes = plannedCrashes.flatMap(({ point, ...crash }) => {
      const stack = point === undefined ? crash.stack : stacks.get(point);
      // After a return from `main`, only the runtime is left.
      if (stack === undefined || (crash.signal === undefined && selectOwnFrames(stack).length === 0)) return [];
      return { ...crash, stack: toStoredStack(stack) };
    });
    database.writeIoRecord(id, {
      ...data.io,
      events,
      nativeStacks: { stripped, crashes, ...(problem && { problem }) },
    });
  } catch (error) {
    console.error(`ordeal: the stacks of ${id} could not be stored: ${messageOf(error)}`);
  }
}

/** A stop is worthwhile only in a process that has native code of the store's own, with symbols. */
function planStops(
  { callers, libraries, crashes }: NativeCode,
  shown: readonly IoEvent[],
  nodeEvents: readonly NodeEvent[],
) {
  const binariesByProgram = new Map<string, OwnBinary[]>();
  const hasSymbols = (node: string, executable: string): boolean => {
    const key = `${node} ${executable}`;
    const binaries = binariesByProgram.get(key) ?? listOwnBinaries(executable, libraries.get(node) ?? []);
    binariesByProgram.set(key, binaries);
    return binaries.some((binary) => binary.hasSymbols);
  };
  const points = new Set<StopPoint>();
  for (const { number, node } of shown) {
    const caller = callers.get(number);
    if (caller === undefined || !hasSymbols(node, caller.executable)) continue;
    points.add(number);
    if (caller.wakePoint !== null) points.add(caller.wakePoint);
  }
  const endsWithSymbols = crashes.filter(({ node, executable }) => hasSymbols(node, executable));
  const plannedCrashes = planCrashes(endsWithSymbols, nodeEvents);
  for (const { point } of plannedCrashes) if (point !== undefined) points.add(point);
  const stripped = [...binariesByProgram.values()].flat().filter((binary) => !binary.hasSymbols);
  return {
    points: [...points],
    plannedCrashes,
    stripped: [...new Set(stripped.map(({ file }) => path.basename(file)))],
  };
}
