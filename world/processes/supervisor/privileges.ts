/**
 * The evidence that Ordeal's watch on connections keeps a node from privileges that it needs. For an ordinary user the
 * watch sets no_new_privs, under which setuid and file capabilities have no effect.
 *
 * A first start that fails for that reason is repeated, in the end without the watch. But a start that fails for the
 * store's own reasons can look the same, and repeating it would hide a bug. So the node must fail twice under the watch
 * before the trial, and keep failing in the same way after it.
 */

import { signalOf } from '../../lifecycle/exit-rule.ts';
import { describeExit, findLastLine, isAboutPrivileges } from './exit-output.ts';
import type { NodeProcess, ProcessEnd } from './node-process.ts';

const REFUSALS_MIN = 2;
/** A start that fails at random seldom fails this often in a row. After this time, no further start begins. */
const CONFIRMATIONS = { count: 20, ms: 5000 };

/** Words with digits are times, process ids or addresses, which differ between starts. */
const listWords = (line: string): string[] => line.split(/[^\p{L}\d]+/u).filter((word) => !/\d/.test(word));

export class PrivilegeEvidence {
  /** What the node said at each first start that may have failed for lack of privileges. */
  readonly #refusals: string[] = [];
  #wasDenied = false;
  #complainedAtFirstStart = false;

  get refusals(): readonly string[] {
    return this.#refusals;
  }

  /** Whether the node has failed often enough to run without the watch. */
  get needsPrivileges(): boolean {
    return this.#refusals.length >= REFUSALS_MIN;
  }

  /** Whether the node is being started again under the watch. */
  get isRetrying(): boolean {
    return this.#refusals.length > 0 && !this.needsPrivileges;
  }

  /** Whether the watch has ever kept the node from gaining privileges, apart from discarded starts. */
  get wasDenied(): boolean {
    return this.#wasDenied;
  }

  noteDenial(): void {
    this.#wasDenied = true;
  }

  noteRefusal(refusal: string): void {
    this.#refusals.push(refusal.trim());
    this.#wasDenied = false;
  }

  noteLineOfFirstStart(line: string): void {
    this.#complainedAtFirstStart ||= isAboutPrivileges(line);
  }

  /**
   * Whether this line of a restart shows a denial that the watch has missed: it cannot read every process, and does not
   * see execveat. Many servers complain at every start, and serve all the same.
   */
  isNewComplaint(line: string): boolean {
    return !this.#complainedAtFirstStart && isAboutPrivileges(line);
  }

  /** `tryFirstStart` resolves to the node's refusal, if that start ends with one. */
  async confirmRefusals(tryFirstStart: () => Promise<string | undefined>): Promise<boolean> {
    const deadline = performance.now() + CONFIRMATIONS.ms;
    for (let count = 0; count < CONFIRMATIONS.count; count++) {
      const refusal = await tryFirstStart();
      if (refusal === undefined || !this.#isLikeEarlierRefusals(refusal)) return false;
      if (performance.now() > deadline) break;
    }
    return true;
  }

  /** Whether this refusal has all the words that the earlier ones have in common. */
  #isLikeEarlierRefusals(refusal: string): boolean {
    const [first = [], ...others] = this.#refusals.map(listWords);
    const words = listWords(refusal);
    return first.every((word) => words.includes(word) || others.some((other) => !other.includes(word)));
  }
}

/** What a program said as it exited, if it may have lacked privileges. An abort is always the store's own failure. */
export function findRefusalAtExit(program: NodeProcess, end: ProcessEnd): string | undefined {
  if (!program.isRestricted || end.code === 0 || signalOf(end) !== undefined) return undefined;
  if (program.wasDeniedPrivileges) return program.output.crash ?? findLastLine(end.output) ?? describeExit(end);
  return program.output.crash === null ? end.output.findLast(isAboutPrivileges) : undefined;
}

/**
 * A node may keep trying to gain privileges instead of exiting. Its last line must complain of them, so that a node
 * that hangs for another reason is not started again.
 */
export function findRefusalOfWaitingNode(programs: readonly NodeProcess[]): string | undefined {
  const wasDenied = programs.some(({ wasDeniedPrivileges }) => wasDeniedPrivileges);
  if (!wasDenied || programs.some(({ output }) => output.crash !== null)) return undefined;
  return programs.map(({ output }) => findLastLine(output.lastLines) ?? '').find(isAboutPrivileges);
}
