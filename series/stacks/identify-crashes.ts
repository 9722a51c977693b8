/** Identifies the crashes of simulated servers that printed no stack, by reading theirs in a replay under gdb. */

import path from 'node:path';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { dropSignalHandler, removeSignature, selectOwnFrames } from '../../diagnosis/io/own-frames.ts';
import {
  type CrashDigests,
  computeDigest,
  findFailingFrame,
  hidesCause,
  listFrameParts,
  namesCheckpoint,
} from '../../history/crashes/digest.ts';
import type { CallFrame } from '../../history/io-events.ts';
import { parseFailureDetail } from '../../history/schemas/failure.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { addCrashDigests } from '../../trial/verdict/crash-digests.ts';
import { readStatement } from '../../world/lifecycle/source-files.ts';
import type { FailedProcess, NativeCode } from '../../world/simulator/servers/io/native-code.ts';
import { crashDigestsOf, crashReasonOf } from '../identity/crash.ts';
import { listOwnBinaries } from './binaries.ts';
import { LEAD_NS_MAX } from './crashes.ts';
import { type ReplayInput, replayForStacks } from './replay.ts';

/** A shell or a supervisor exits this soon after its child has crashed. */
const PARENT_EXIT_NS_MAX = 1e8;

export const lacksStack = (anomaly: Anomaly): boolean =>
  anomaly.shape === 'crash' &&
  crashReasonOf(anomaly).code === 'program-exited' &&
  crashDigestsOf(anomaly).stackDigest === undefined;

/** Adds digests to crashes with a stack, or notes that it was not read. Otherwise returns the same verdict. */
export async function identifyNativeCrashes(
  verdict: Verdict,
  input: ReplayInput,
  signal: AbortSignal,
): Promise<Verdict> {
  const ends = verdict.anomalies.map((anomaly) =>
    lacksStack(anomaly) ? findFailedProcess(anomaly, input.nativeCode) : undefined,
  );
  const points = new Set(ends.flatMap((end) => end?.point ?? []));
  const { stacks, problem } = await replayForStacks(input, [...points], signal);
  if (problem !== undefined) {
    const unread = { isStackUnread: true, ...(problem === 'no-gdb' && { lacksGdb: true }) } as const;
    return addCrashDigests(verdict, (_, index) => ends[index] && unread);
  }
  if (stacks.size === 0) return verdict;
  return addCrashDigests(verdict, (anomaly, index) => {
    const end = ends[index];
    if (end === undefined) return undefined;
    const stack = stacks.get(end.point) ?? [];
    const isInCheckpoint = stack.some((frame) => namesCheckpoint(frame.function));
    return { ...digestNativeStack(stack, end, crashDigestsOf(anomaly)), ...(isInCheckpoint && { isInCheckpoint }) };
  });
}

/** The process whose end has ended the node, if it has symbols. */
function findFailedProcess({ at, facts }: Anomaly, { crashes, libraries }: NativeCode): FailedProcess | undefined {
  const { node, code } = parseFailureDetail(facts.detail);
  const recent = crashes.filter(
    (end) => end.node === node && end.at <= at + LEAD_NS_MAX && end.at >= at - PARENT_EXIT_NS_MAX,
  );
  const signalled = recent.filter(({ signal }) => signal !== undefined);
  const candidates = signalled.length > 0 ? signalled.slice(-1) : recent.filter(({ exitCode }) => exitCode === code);
  return candidates.findLast((end) =>
    listOwnBinaries(end.executable, libraries.get(end.node) ?? []).some(({ hasSymbols }) => hasSymbols),
  );
}

/** Empty if the stack does not show where the store failed. */
export function digestNativeStack(
  stack: readonly CallFrame[],
  { signal, exitCode }: Pick<FailedProcess, 'signal' | 'exitCode'>,
  { messageDigest, exitDigest }: CrashDigests,
): CrashDigests {
  const withoutHandler = dropSignalHandler(stack);
  const frames = selectOwnFrames(withoutHandler).map(({ function: name, file, line }) => ({
    name: removeSignature(name).replace(/::h[\da-f]{16}$|#\d+/g, ''),
    hasLine: line > 0,
    readStatement: () => (line > 0 ? readStatement(path.resolve(projectRoot(), file), line) : undefined),
  }));
  const failing = frames[findFailingFrame(frames)];
  if (!failing?.name) return {};
  // A store may return its errors through many callers, and give up far from their cause. Then its message counts too.
  const gaveUp =
    withoutHandler.length === stack.length &&
    (signal === undefined || (signal === 'SIGABRT' && (hidesCause(frames) || failing.readStatement() === undefined)));
  const lastWords = messageDigest ?? (hidesCause(frames) ? exitDigest : null);
  return {
    nativeDigest: computeDigest(signal ?? exitCode, listFrameParts(frames), gaveUp ? lastWords : null),
    // Without line tables, an inlined function goes by the name of its caller.
    ...(failing.hasLine && { functionDigest: computeDigest(failing.name) }),
  };
}
