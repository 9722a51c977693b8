/**
 * Follows the calls of one node at crash sites (history/crash-sites.ts), and decides which belong to its recovery,
 * and which to its closing.
 *
 * Many servers open their port before they replay their log. So a recovery lasts beyond the readiness check, until the
 * node first sends something after a call on a file.
 */

import { isSendSite, toClosingSite, toRecoverySite } from '../../../../history/crash-sites.ts';
import { SECOND } from '../../../../history/time-units.ts';

export const RECOVERY_AFTER_READY_MAX_NS = SECOND;

export interface StartConditions {
  readonly isFirstStart: boolean;
  /** Whether the system asks the node if it is ready, and does not just wait for its port. */
  readonly hasReadyCheck: boolean;
}

export class SiteCalls {
  /** `gapNs` is the time since the last call at that site, or else since the node started, but at least a second. */
  readonly listeners: ((site: string, gapNs: number) => void)[] = [];
  /** The node has got SIGTERM since its start. */
  isClosing = false;
  /** The sites that the node has reached outside a recovery, by the tracer's names. */
  readonly servingSites = new Set<string>();
  readonly #lastCallTimes = new Map<string, number>();
  readonly #names = new Set<string>();
  #startedAt = 0;
  #recoveredAt = 0;
  /** The calls of a first start do not recur, so no fault may wait for them unless it repeats that start. */
  #isFirstStart = true;
  /** Until such a check has passed, an answer may only say that the node is not ready. */
  #awaitsReadyCheck = false;

  noteStart(atNs: number, { isFirstStart, hasReadyCheck }: StartConditions): void {
    this.#lastCallTimes.clear();
    this.isClosing = false;
    this.#startedAt = atNs;
    this.#recoveredAt = Infinity;
    this.#isFirstStart = isFirstStart;
    this.#awaitsReadyCheck = hasReadyCheck;
  }

  noteReady(atNs: number): void {
    this.#recoveredAt = Math.min(this.#recoveredAt, atNs + RECOVERY_AFTER_READY_MAX_NS);
    this.#awaitsReadyCheck = false;
  }

  isRecovering(atNs: number): boolean {
    return atNs < this.#recoveredAt;
  }

  /** The sites that the node has reached, by the tracer's names. */
  listSites(): string[] {
    return [...this.#names];
  }

  /** Returns the site of the call. */
  noteCall(name: string, atNs: number): string {
    if (this.isClosing) return this.#report(toClosingSite(name), atNs);
    if (isSendSite(name) && !this.#awaitsReadyCheck) this.#recoveredAt = 0;
    // Once the node is ready, a call that it makes while it serves is taken for a client's first write.
    const isRecovering = this.isRecovering(atNs) && !(this.#recoveredAt !== Infinity && this.servingSites.has(name));
    if (isRecovering && this.#isFirstStart) return name;
    this.#names.add(name);
    if (!isRecovering) this.servingSites.add(name);
    return this.#report(isRecovering ? toRecoverySite(name) : name, atNs);
  }

  #report(site: string, atNs: number): string {
    const gapNs = atNs - (this.#lastCallTimes.get(site) ?? Math.min(this.#startedAt, atNs - SECOND));
    for (const listener of this.listeners) listener(site, gapNs);
    this.#lastCallTimes.set(site, atNs);
    return site;
  }
}
