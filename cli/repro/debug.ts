/** `ordeal repro --debug`: stops the replay of a simulated trial, and tells the user how to connect a debugger. */

import { readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import type { DebuggedReplay, DebugNotice } from '../../series/debug/task.ts';
import { replayUnderDebugger } from '../../series/repro/replay-under-debugger.ts';
import { findProgram } from '../../systems/installed-server.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import type { StoppedProcess } from '../../world/simulator/debug-stops.ts';
import { print, printProblem } from '../output/print.ts';
import { onShutdownRequest } from '../shutdown.ts';

const NO_GDB = 'gdb is not on the PATH. Install it (apt-get install gdb) while the replay waits.\n';

/** Without an event, it stops at the wrong answer. Returns the exit code. */
export async function debugTrial(
  database: ResultsDatabase,
  trial: LoadedTrial['trial'],
  event: number | undefined,
): Promise<number> {
  const interrupt = new AbortController();
  const stopListening = onShutdownRequest(() => interrupt.abort());
  const onNotice = (notice: DebugNotice): void => {
    if (notice.kind === 'warning') printProblem(notice.text);
    else print(formatStop(notice));
    // The tracer takes an empty connection for a gdb that has left. Once gdb is connected, the socket is gone.
    if (notice.kind === 'gdb')
      process.stdin.once('data', () =>
        connect(notice.socket)
          .on('error', () => {})
          .end(),
      );
  };
  try {
    const replay = await replayUnderDebugger(database, trial, { event, signal: interrupt.signal, onNotice });
    if (replay === null) return EXIT_INTERRUPTED;
    print(formatEnd(trial, replay));
    // A single clean run does not show that a failure is gone.
    const isInconclusive = replay.outcome === 'pass' && trial.outcome !== 'pass';
    return exitCodeOf(isInconclusive ? 'unknown' : replay.outcome);
  } finally {
    stopListening();
    process.stdin.pause();
  }
}

/** With an empty sysroot, gdb reads libraries from this machine, and does not ask the tracer for their contents. */
function formatGdbCommand({ pid, socket }: StoppedProcess): string {
  const args = ['-q', '-ex', 'set sysroot', '-ex', `target remote ${socket}`, readlinkSync(`/proc/${pid}/exe`)];
  return `gdb ${args.map(quoteForPosixShell).join(' ')}`;
}

function formatStop(stop: Exclude<DebugNotice, { kind: 'warning' }>): string {
  const command = stop.kind === 'gdb' ? formatGdbCommand(stop) : `node inspect ${new URL(stop.url).host}`;
  return (
    `Stopped at ${escapeToOneLine(stop.place)}\n` +
    (stop.kind === 'inspector' && stop.message !== undefined ? `  message   ${stop.message}\n` : '') +
    `  process   ${stop.pid}\n` +
    `  connect   ${command}\n` +
    (stop.kind === 'gdb' && findProgram('gdb') === null ? NO_GDB : '') +
    `Virtual time stands still. ${stop.kind === 'gdb' ? 'Enter goes on without gdb, and ' : ''}Ctrl-C ends the replay.\n`
  );
}

function describeTrace({ trace, rehearsedTrace }: DebuggedReplay, recorded: string | null): string {
  if (trace === recorded) return 'the recorded one, event by event';
  if (trace === rehearsedTrace) return `not the recorded ${recorded}, even without a debugger`;
  return `not the recorded ${recorded}; without a debugger it was ${rehearsedTrace}`;
}

function formatEnd({ id, traceHash }: LoadedTrial['trial'], replay: DebuggedReplay): string {
  const lines = [
    `${id}: the replay ended: ${replay.outcome}`,
    replay.summary && `  why       ${escapeToOneLine(replay.summary)}`,
    replay.trace && `  trace     ${replay.trace}: ${describeTrace(replay, traceHash)}`,
  ];
  return `${lines.filter(Boolean).join('\n')}\n`;
}
