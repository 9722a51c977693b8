/** Chooses the ends of processes that get a stack: fatal signals, and exits with which a node failed. */

import type { CallFrame, NativeCrash } from '../../history/io-events.ts';
import { keepFirstByKey } from '../../history/lists.ts';
import { parseFinalTrace } from '../../history/stack-trace.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { projectRoot } from '../../trial/project/root.ts';
import { locateRustLine } from '../../world/lifecycle/rust-source.ts';
import type { StopPoint } from '../../world/simulator/debug-stops.ts';
import type { FailedProcess } from '../../world/simulator/servers/io/native-code.ts';

/** With a `point`, the replay has yet to read its stack there. */
type PlannedCrash = NativeCrash & { readonly point?: StopPoint };

/** A node that is restarted may crash again and again. */
const CRASHES_MAX = 3;
/** A program's own time runs ahead of the simulator's. */
export const LEAD_NS_MAX = 1e6;

/** `ends` are those of processes with symbols. An exit counts only if it ends the node, since children often fail. */
export function planCrashes(ends: readonly FailedProcess[], nodeEvents: readonly NodeEvent[]): PlannedCrash[] {
  const planned = ends.map(({ executable: _, ...end }) => ({ ...end, stack: [] }));
  const exits = nodeEvents.flatMap(({ kind, node, at, detail }): PlannedCrash | never[] => {
    if (kind !== 'exited' || detail?.asked !== false || typeof detail.code !== 'number') return [];
    const exitCode = detail.code;
    const stack = readPanicStack(detail.output ?? []);
    if (stack.length > 0) return { node, at, exitCode, stack };
    return (
      planned.findLast((end) => end.node === node && end.exitCode === exitCode && end.at <= at + LEAD_NS_MAX) ?? []
    );
  });
  const signalled = planned.filter(({ signal }) => signal !== undefined);
  return [...signalled, ...exits].sort((a, b) => a.at - b.at).slice(0, CRASHES_MAX);
}

/** Rust has unwound its stack when it exits, but it has printed the line, even without symbols. */
function readPanicStack(output: readonly string[]): CallFrame[] {
  return keepFirstByKey(parseFinalTrace(output)?.frames ?? [], ({ text }) => text)
    .filter(({ path }) => path.endsWith('.rs'))
    .map(({ path, line }) => ({ function: '', file: path, line, ...locateRustLine(path, line, projectRoot()) }));
}
