/**
 * The evidence that Ordeal's watch on connections keeps a node from privileges that it needs. For an ordinary user the
 * watch sets no_new_privs, under which setuid and file capabilities have no effect.
 *
 * A first start that seems to fail for that reason is repeated, in the end without the watch. A start that fails for
 * the store's own reasons can look the same, so trial/repeated-starts.ts confirms the cause before such a trial passes.
 */

import { SECOND } from '../../../history/time-units.ts';
import { signalOf } from '../../lifecycle/exit-rule.ts';
import { describeExit, findLastLine, isAboutPrivileges } from './exit-output.ts';
import type { NodeProcess, ProcessEnd } from './node-process.ts';

/** How many first starts must fail before the watch is lifted. */
const USUAL_REFUSALS = 2;
/**
 * A confirmation always asks for more, so that a node which fails a fixed number of times gets caught. It stops early
 * if starts are slow, because other nodes may be waiting.
 */
const CONFIRMING_REFUSALS = { min: USUAL_REFUSALS + 1, max: 20, limitNs: SECOND };

export class PrivilegeEvidence {
  readonly #isConfirmation: boolean;
  /** The first starts that may have failed for lack of privileges, and what the node said. */
  readonly #refusals: { readonly at: number; readonly text: string }[] = [];
  #wasDenied = false;
  #complainedAtFirstStart = false;

  constructor(isConfirmation: boolean) {
    this.#isConfirmation = isConfirmation;
  }

  get refusalCount(): number {
    return this.#refusals.length;
  }

  get lastRefusal(): string | undefined {
    return this.#refusals.at(-1)?.text;
  }

  /** Whether the node has failed often enough to run without the watch. */
  get needsPrivileges(): boolean {
    const count = this.refusalCount;
    if (!this.#isConfirmation) return count >= USUAL_REFUSALS;
    const spentNs = (this.#refusals.at(-1)?.at ?? 0) - (this.#refusals[0]?.at ?? 0);
    return count >= (spentNs < CONFIRMING_REFUSALS.limitNs ? CONFIRMING_REFUSALS.max : CONFIRMING_REFUSALS.min);
  }

  /** Whether the node is being started again under the watch. */
  get isRetrying(): boolean {
    return this.refusalCount > 0 && !this.needsPrivileges;
  }

  /** Whether the watch may have kept the node from gaining privileges, apart from discarded starts. */
  get wasDenied(): boolean {
    return this.#wasDenied;
  }

  noteDenial(): void {
    this.#wasDenied = true;
  }

  noteRefusal(text: string, at: number): void {
    this.#refusals.push({ at, text: text.trim() });
    this.#wasDenied = false;
  }

  /** Many servers complain at every start, and serve all the same. Their complaints explain nothing. */
  noteLineOfFirstStart(line: string): void {
    this.#complainedAtFirstStart ||= isAboutPrivileges(line);
  }

  /** A program may find out that it cannot gain privileges without running a setuid program, and only complain. */
  noteLineOfRestart(line: string): void {
    this.#wasDenied ||= !this.#complainedAtFirstStart && isAboutPrivileges(line);
  }

  /** Whether the watch may be to blame for an exit after which the node is not started again. */
  mayExplainExit(program: NodeProcess, end: ProcessEnd, wasServing: boolean): boolean {
    if (program.wasDeniedPrivileges || this.isRetrying) return true;
    return !wasServing && !this.#complainedAtFirstStart && findRefusalAtExit(program, end) !== undefined;
  }
}

/** What a program said as it exited, if it may have lacked privileges. An abort is always the store's own failure. */
export function findRefusalAtExit(program: NodeProcess, end: ProcessEnd): string | undefined {
  if (!program.isRestricted || end.code === 0 || signalOf(end) !== undefined) return undefined;
  const crash = program.output.crash?.replace(/^it says: /, '');
  if (program.wasDeniedPrivileges) return crash ?? findLastLine(end.output) ?? describeExit(end);
  return crash === undefined ? end.output.findLast(isAboutPrivileges) : undefined;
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
