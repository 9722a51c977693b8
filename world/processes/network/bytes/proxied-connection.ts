/**
 * A proxied connection consists of two: from the caller to the network process, and from there to the target node. Each
 * direction follows the rule of its link.
 */

import net from 'node:net';
import type { ByteLink } from '../../../byte-link.ts';
import { ByteStream } from './byte-stream.ts';

/** Both directions between the caller and the node it calls. */
export interface LinkPair {
  readonly there: ByteLink;
  readonly back: ByteLink;
}

/** A refusal comes this late, so that a node which redials in a loop costs little. */
const REFUSAL_MS = 50;

export function refuse(caller: net.Socket): void {
  caller.on('error', () => {});
  setTimeout(() => caller.destroyed || caller.resetAndDestroy(), REFUSAL_MS);
}

/** Nothing passes until `belongsTo` is called. */
export class ProxiedConnection {
  readonly #caller: net.Socket;
  readonly #callee = new net.Socket({ allowHalfOpen: true }).setNoDelay();
  readonly #port: number;
  readonly #there: ByteStream;
  readonly #back: ByteStream;
  #links: LinkPair | null = null;
  #state: 'new' | 'blocked' | 'connecting' | 'refused' = 'new';

  /** `port`: the target node's listening port. `closed` is called once both sides are closed. */
  constructor(caller: net.Socket, port: number, now: () => number, closed: () => void) {
    this.#caller = caller;
    this.#port = port;
    this.#there = new ByteStream(caller, this.#callee, null, now);
    this.#back = new ByteStream(this.#callee, caller, null, now);
    const refused = (): void => this.#refuse();
    this.#callee.once('error', refused).once('connect', () => {
      this.#callee.off('error', refused);
      this.#there.connected();
      this.#back.connected();
    });
    const sockets = [caller, this.#callee];
    for (const socket of sockets) socket.on('close', () => sockets.every(({ destroyed }) => destroyed) && closed());
  }

  /** Null if the caller is not known to be a node. */
  get links(): LinkPair | null {
    return this.#links;
  }

  belongsTo(links: LinkPair | null): void {
    this.#links = links;
    this.#there.link = links?.there ?? null;
    this.#back.link = links?.back ?? null;
    this.ruleChanged();
  }

  /** Closes the connection if its link is cut; otherwise releases the data that the rule now allows. */
  ruleChanged(): void {
    if (this.#state === 'refused') return;
    const { there, back } = this.#links ?? {};
    if (there?.rule.cut) {
      there.countSent(false);
      if (this.#state === 'new') this.#refuse();
      else this.destroy();
      return;
    }
    // The TCP handshake needs both directions.
    if (this.#state !== 'connecting' && (there?.blocked || back?.blocked)) this.#state = 'blocked';
    else if (this.#state === 'blocked' && (this.#caller.readableEnded || this.#caller.destroyed)) {
      // On a real network, its data would never have been sent.
      this.destroy();
      return;
    } else if (this.#state !== 'connecting') {
      this.#state = 'connecting';
      this.#callee.connect({ host: '127.0.0.1', port: this.#port });
    }
    this.#there.release();
    this.#back.release();
  }

  destroy(): void {
    this.#caller.resetAndDestroy();
    this.#callee.destroy();
  }

  #refuse(): void {
    this.#state = 'refused';
    this.#callee.destroy();
    refuse(this.#caller);
  }
}
