/**
 * One TCP connection through a proxy between nodes (proxies.ts). It joins two sockets: one from the caller, and one to
 * the target node. Each direction follows the fault rule of its link.
 */

import net from 'node:net';
import type { ByteLink } from '../../../byte-link.ts';
import { ByteStream } from './byte-stream.ts';

/** Both directions between the caller and the node it calls. */
export interface LinkPair {
  readonly outbound: ByteLink;
  readonly inbound: ByteLink;
}

/** A refusal comes this late, so that a node which redials in a loop costs little. */
const RESET_DELAY_MS = 50;

export function rejectConnection(caller: net.Socket): void {
  caller.on('error', () => {});
  setTimeout(() => caller.destroyed || caller.resetAndDestroy(), RESET_DELAY_MS);
}

/** Nothing passes until `assignLinks` is called. */
export class ProxiedConnection {
  readonly #caller: net.Socket;
  readonly #callee = new net.Socket({ allowHalfOpen: true }).setNoDelay();
  readonly #port: number;
  readonly #outbound: ByteStream;
  readonly #inbound: ByteStream;
  #links: LinkPair | null = null;
  #state: 'new' | 'blocked' | 'connecting' | 'refused' = 'new';

  /** `port` is the target node's listening port. `onClosed` is called once both sides are closed. */
  constructor(caller: net.Socket, port: number, now: () => number, onClosed: () => void) {
    this.#caller = caller;
    this.#port = port;
    this.#outbound = new ByteStream(caller, this.#callee, null, now);
    this.#inbound = new ByteStream(this.#callee, caller, null, now);
    const onConnectError = (): void => this.#reject();
    this.#callee.once('error', onConnectError).once('connect', () => {
      this.#callee.off('error', onConnectError);
      this.#outbound.onConnected();
      this.#inbound.onConnected();
    });
    const sockets = [caller, this.#callee];
    for (const socket of sockets) socket.on('close', () => sockets.every(({ destroyed }) => destroyed) && onClosed());
  }

  /** Null if the caller is not known to be a node. */
  get links(): LinkPair | null {
    return this.#links;
  }

  assignLinks(links: LinkPair | null): void {
    this.#links = links;
    this.#outbound.link = links?.outbound ?? null;
    this.#inbound.link = links?.inbound ?? null;
    this.onRuleChanged();
  }

  /** Closes the connection if its link is cut; otherwise releases the data that the rule now allows. */
  onRuleChanged(): void {
    if (this.#state === 'refused') return;
    const { outbound, inbound } = this.#links ?? {};
    if (outbound?.rule.cut) {
      outbound.countSent(false);
      if (this.#state === 'new') this.#reject();
      else this.destroy();
      return;
    }
    // The TCP handshake needs both directions.
    if (this.#state !== 'connecting' && (outbound?.blocked || inbound?.blocked)) this.#state = 'blocked';
    else if (this.#state === 'blocked' && (this.#caller.readableEnded || this.#caller.destroyed)) {
      // On a real network, its data would never have been sent.
      this.destroy();
      return;
    } else if (this.#state !== 'connecting') {
      this.#state = 'connecting';
      this.#callee.connect({ host: '127.0.0.1', port: this.#port });
    }
    this.#outbound.release();
    this.#inbound.release();
  }

  destroy(): void {
    this.#caller.resetAndDestroy();
    this.#callee.destroy();
  }

  #reject(): void {
    this.#state = 'refused';
    this.#callee.destroy();
    rejectConnection(this.#caller);
  }
}
