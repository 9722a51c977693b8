/**
 * Notes which programs and libraries the nodes ran, outside Go. After a violation, this tells whether a replay can
 * yield stacks, and where it must stop for them. None of it is stored.
 */

import { constants } from 'node:os';
import type { NativeCrash } from '../../../../history/io-events.ts';
import type { StopPoint } from '../../debug-stops.ts';
import type { IoReport } from './records.ts';

interface Signalled {
  readonly node: string;
  readonly at: number;
  readonly executable: string;
  readonly point: StopPoint;
}

export type FailedProcess = Signalled & Pick<NativeCrash, 'signal' | 'exitCode'>;

export class NativeCode {
  /** By the number of an event: who made it, and where another thread had woken its thread. */
  readonly callers = new Map<number, { readonly executable: string; readonly wakePoint: StopPoint | null }>();
  /** By node: the files that it tried to open, and that are named like libraries. */
  readonly libraries = new Map<string, Set<string>>();
  readonly crashes: FailedProcess[] = [];
  readonly #latestSignals = new Map<number, Signalled>();

  onReport(report: IoReport, { node, at, nextEvent }: { node: string; at: number; nextEvent: number }): void {
    switch (report.kind) {
      case 'caller':
        this.callers.set(nextEvent, { executable: report.executable, wakePoint: report.point || null });
        break;
      case 'library':
        this.libraries.set(node, (this.libraries.get(node) ?? new Set<string>()).add(report.path));
        break;
      case 'signal':
        this.#latestSignals.set(report.process, { node, at, executable: report.executable, point: report.point });
        break;
      case 'crashed': {
        const signalled = this.#latestSignals.get(report.process);
        const [signal] = Object.entries(constants.signals).find(([, number]) => number === report.signal) ?? [];
        const cause = signal === undefined ? { exitCode: report.exitCode } : { signal };
        if (signalled !== undefined) this.crashes.push({ ...signalled, ...cause });
      }
    }
  }
}
