/**
 * Decides whether one call of a hook worked. The evidence is a sign of life that was there before the call and gone
 * after it. One such sign is enough: a proxy may keep a dead node's port open, and a client may fail over unnoticed.
 */

import type { Hook, NodeId } from '../world.ts';
import type { Outage, Sign } from './sign.ts';

/** A hook may return this long before it acts. */
export const LATE_MS = 2000;
/** A fault is held this long for its evidence: the longer time only while an outage is building up. */
const WATCH_MS = { min: 500, max: 5000 };
/** An outage that begins this close to the call began with it. */
const PROMPT_MS = 250;
/** A cluster may adapt to a partition. An outage with this many failures counts even if it ends. */
const FAILURES_ENOUGH = 3;

export interface Watched {
  readonly hook: Hook;
  /** Null for a cut. */
  readonly node: NodeId | null;
  /** The ports of all nodes. */
  readonly ports: readonly Sign[];
  /** The other signs that the hook should end. They depend on the whole cluster. */
  readonly signs: readonly Sign[];
  /** The clients that should get no answers, or fewer. */
  readonly clients: readonly Sign[];
  /** The clients of the other nodes. */
  readonly otherClients: readonly Sign[];
}

/** What else could explain an outage. */
export interface Surroundings {
  /** Whether another kind of fault began or ended in this time. */
  wasDisturbed(from: number, until: number): boolean;
  /** Whether any hook has aimed at the node since then. */
  wasTarget(node: NodeId, since: number): boolean;
}

export class Watch {
  readonly subject: Watched;
  calledAt = Number.POSITIVE_INFINITY;
  returnedAt = Number.POSITIVE_INFINITY;
  closedAt = Number.POSITIVE_INFINITY;
  /** Unless it is final, it is taken back if the sign returns while the fault lasts. */
  proof: { readonly sign: Sign; readonly from: number; readonly isFinal: boolean } | null = null;
  /** Another node that stopped although the target did not. */
  hitInstead: NodeId | null = null;
  /** Other nodes that served no client either, while no port showed which node had stopped. */
  alsoSilent: readonly NodeId[] = [];
  /** An outage was seen, but another fault may have caused it. */
  isAmbiguous = false;
  /** The operations that succeeded after the hook had returned. */
  answered = 0;
  /** Whether the target's port still worked well after the hook had returned. */
  portWorked = false;
  /** False while waiting longer may still bring evidence. */
  isDecided = false;
  #answeredBefore = 0;
  #downBefore: ReadonlySet<Sign> = new Set();

  constructor(subject: Watched) {
    this.subject = subject;
  }

  called(now: number): void {
    this.calledAt = now;
    this.#downBefore = new Set(this.subject.ports.filter((sign) => sign.outage(now)?.failed));
  }

  returned(now: number): void {
    this.returnedAt = now;
    this.#answeredBefore = this.#successes();
  }

  close(now: number): void {
    this.closedAt = Math.min(now, this.closedAt);
    this.isDecided = true;
  }

  isLooking(now: number): boolean {
    return now >= this.returnedAt && now < this.closedAt && !this.proof?.isFinal;
  }

  look(now: number, around: Surroundings): void {
    if (!this.isLooking(now)) return;
    const { node, ports, signs } = this.subject;
    const port = ports.filter((sign) => sign.node === node);
    // Answers that were already on their way say nothing.
    if (this.subject.clients.some(({ workedAt }) => workedAt > this.returnedAt))
      this.answered = this.#successes() - this.#answeredBefore;
    this.portWorked = port.some(({ workedAt }) => workedAt >= this.returnedAt + LATE_MS / 2);
    this.proof = this.#findProof(now, around);
    const isPortSilent = this.#outages(port, now).some(({ failed, hanging }) => failed + hanging > 0);
    const since = Math.max(this.returnedAt, this.proof?.from ?? 0);
    const idle = this.subject.otherClients.filter(({ workedAt }) => workedAt <= since);
    this.alsoSilent = isPortSilent ? [] : idle.map((sign) => sign.node);
    const isBrewing = this.#outages(
      [...ports.filter((sign) => sign.node === node || this.#isBystander(sign, around)), ...signs],
      now,
    ).some(({ failed, hanging }) => failed + hanging > 0);
    const limitMs = isBrewing && !this.isAmbiguous ? WATCH_MS.max : WATCH_MS.min;
    this.isDecided = this.proof !== null || now - this.returnedAt >= limitMs;
  }

  #findProof(now: number, around: Surroundings): Watch['proof'] {
    const { hook, node, ports, signs } = this.subject;
    const ofPorts = this.#outages(ports, now);
    const silent = ofPorts.filter((one) => one.failed > 0 || one.lengthMs >= 2 * one.sign.patienceMs);
    const own = silent.find(({ sign }) => sign.node === node);
    const other = silent.find(({ sign }) => this.#isBystander(sign, around));
    const isMiss = other && !own && this.portWorked && !around.wasDisturbed(other.sign.workedAt, other.from);
    this.hitInstead = isMiss ? other.sign.node : null;
    if (own !== undefined) return { sign: own.sign, from: own.from, isFinal: own.failed > 0 };
    // The target's clients may only be waiting for another node. They time out before its port counts as silent.
    if (ofPorts.some(({ sign, failed, hanging }) => failed + hanging > 0 && this.#isBystander(sign, around)))
      return null;

    for (const outage of this.#outages(signs, now)) {
      const { sign, from, failed } = outage;
      if (!sign.isUnusual(outage)) continue;
      if (this.proof?.sign === sign && this.proof.from === from && hook !== 'cut') return this.proof;
      if (around.wasDisturbed(sign.workedAt, from + Math.min(outage.lengthMs, LATE_MS))) this.isAmbiguous = true;
      else return { sign, from, isFinal: hook === 'cut' && failed >= FAILURES_ENOUGH };
    }
    return null;
  }

  /** The current outages, apart from those that began before the call. */
  #outages(signs: readonly Sign[], now: number): (Outage & { readonly sign: Sign })[] {
    return signs.flatMap((sign) => {
      const outage = sign.outage(now);
      const isNew =
        outage !== null && !this.#downBefore.has(sign) && outage.from >= this.calledAt - PROMPT_MS - sign.usualMs;
      return isNew ? [{ ...outage, sign }] : [];
    });
  }

  #isBystander({ node }: Sign, around: Surroundings): boolean {
    return !around.wasTarget(node, this.calledAt - LATE_MS);
  }

  #successes(): number {
    return this.subject.clients.reduce((sum, { successes }) => sum + successes, 0);
  }
}
