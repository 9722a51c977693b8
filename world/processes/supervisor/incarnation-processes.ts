/**
 * Finds, signals and kills all processes of one incarnation (run) of a node: its programs, and whatever they have
 * started. Orphans are found through the program's reaper (reaper.ts), which adopts them. Without a reaper, they are
 * found by a marker in their environment, or by their process group.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { IS_WINDOWS } from '../../../runtime/platform.ts';
import type { NodeProcess } from './node-process.ts';
import {
  createChildFinder,
  findProcessesByEnv,
  hasEnded,
  isSignalForbidden,
  killAll,
  listProcessTree,
  MARKER_VARIABLE,
  signalAll,
} from './process-tree.ts';

export class IncarnationProcesses {
  readonly programs: NodeProcess[] = [];
  /** Identifies this incarnation. Its processes inherit it in the environment variable MARKER_VARIABLE. */
  readonly marker: string;
  readonly #terminated = new Set<number>();
  #aliveAtSigterm: readonly number[] | undefined;

  constructor(marker: string) {
    this.marker = marker;
  }

  /** Ids of the running programs. */
  get pids(): number[] {
    return this.programs.flatMap(({ pid, ended }) => (pid === undefined || ended ? [] : [pid]));
  }

  /** Every process is one of these, or descends from one. The programs come first. */
  roots(): number[] {
    const needsMarker = this.programs.some(({ losesOrphans }) => losesOrphans);
    return [
      ...this.pids,
      ...this.#reapers,
      ...(needsMarker ? findProcessesByEnv(`${MARKER_VARIABLE}=${this.marker}`) : []),
    ];
  }

  /** The roots and all their descendants, except the reapers, which are Ordeal's. */
  members(roots = this.roots()): number[] {
    const childrenOf = createChildFinder();
    const reapers = this.#reapers;
    return [...new Set(roots.flatMap((pid) => listProcessTree(pid, childrenOf)))].filter(
      (pid) => !reapers.includes(pid),
    );
  }

  /** Like `roots`, for the programs that are still running. */
  rootsOfRunning(): number[] {
    return [...this.pids, ...this.programs.flatMap(({ ended, reaper }) => (ended ? [] : (reaper ?? [])))];
  }

  /** Whether a process has outlived the program that started it. */
  hasLeftovers(): boolean {
    const accounted = this.members(this.rootsOfRunning());
    return this.members().some((pid) => !accounted.includes(pid) && !hasEnded(pid));
  }

  signal(signal: NodeJS.Signals): void {
    signalAll([...this.#groups, ...this.members()], signal);
  }

  /**
   * Sends SIGTERM to the programs, and once one has ended, to the orphans that it leaves: a launcher such as a shell
   * dies without passing the signal on. Other processes are left to their parents, which may stop them in a certain
   * order. No process gets the signal twice. Call it until it returns true, which means that all have ended.
   */
  terminate(): boolean {
    this.#aliveAtSigterm ??= this.members().filter((pid) => !hasEnded(pid));
    const due = [...this.pids, ...(this.programs.some(({ ended }) => ended) ? this.#listOrphans() : [])];
    signalAll(
      due.filter((pid) => !this.#terminated.has(pid)),
      'SIGTERM',
    );
    for (const pid of due) this.#terminated.add(pid);
    return due.length === 0 && this.#reapers.length === 0 && !this.programs.some(({ awaitsReports }) => awaitsReports);
  }

  wasAliveAtSigterm(pid: number): boolean {
    return this.#aliveAtSigterm?.includes(pid) ?? false;
  }

  #listOrphans(): number[] {
    const living = this.members().filter((pid) => !hasEnded(pid));
    const childrenOf = createChildFinder();
    const accounted = [...this.members(this.rootsOfRunning()), ...living.flatMap((pid) => childrenOf(pid))];
    return living.filter((pid) => !accounted.includes(pid));
  }

  /**
   * Sends the signals before it returns. Resolves once all have ended, except `survivors`, which belong to another
   * user.
   */
  async kill(): Promise<{ readonly killed: number; readonly survivors: readonly number[] }> {
    if (IS_WINDOWS) return { killed: await this.#killPrograms(), survivors: [] };
    // A reaper is spared so that it can reap the others, unless it has yet to start its program.
    const launching = this.programs.flatMap(({ pid, reaper }) => (pid === undefined ? (reaper ?? []) : []));
    // Negative ids are process groups, which are not counted.
    const killed = new Set(killAll(() => [...launching, ...this.#groups, ...this.members()]).filter((pid) => pid > 0));
    for (;;) {
      const remaining = [...killed].filter((pid) => !hasEnded(pid));
      const isOver = this.programs.every(({ ended, reaper }) => ended && reaper === undefined);
      if (remaining.length === 0 ? isOver : remaining.every(isSignalForbidden))
        return { killed: killed.size - remaining.length - launching.length, survivors: remaining };
      await sleep(1);
      // A process can be overlooked at the moment of its adoption.
      if (this.#reapers.length > 0) for (const pid of killAll(() => this.members(this.#reapers))) killed.add(pid);
    }
  }

  /** Windows soon gives the id of an ended process to another one, so only the programs' handles are used. */
  async #killPrograms(): Promise<number> {
    const { length } = this.pids;
    for (const program of this.programs) program.kill();
    while (!this.programs.every(({ ended }) => ended)) await sleep(1);
    return length;
  }

  get #reapers(): number[] {
    return this.programs.flatMap(({ reaper }) => reaper ?? []);
  }

  /** Process groups, as kill(2) names them. They may hold orphans that have no marker. */
  get #groups(): number[] {
    return this.programs.flatMap(({ pid, losesOrphans }) => (pid !== undefined && losesOrphans ? -pid : []));
  }
}
