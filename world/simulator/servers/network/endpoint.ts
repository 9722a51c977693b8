/** One end of a connection, as its machine's kernel has it. It works while its program is paused, and outlasts it. */

import type { Clock } from '../../../world.ts';
import { ACKNOWLEDGED_BYTES_MIN } from '../../protocol/constants.ts';
import type { RunningProgram } from '../running-program.ts';
import { type Address, encodeSocketEvent, type Settings, type SocketEvent } from './records.ts';
import type { Route } from './routes.ts';
import { type Piece, Stream } from './stream.ts';
import { Timeouts } from './timeouts.ts';

/** What listeners, calls and endpoints have in common. */
export interface Socket {
  readonly program: RunningProgram;
  readonly id: number;
  readonly address: Address;
  settings: Settings;
}

export class Endpoint implements Socket {
  readonly program: RunningProgram;
  readonly id: number;
  readonly address: Address;
  readonly outgoing: Stream;
  peer: Endpoint = this;
  readonly #clock: Clock;
  readonly #timeouts: Timeouts;
  #settings: Settings;
  /** A closed end still sends what it has. One that is forgotten answers everything with a reset. */
  #state: 'open' | 'closed' | 'forgotten' = 'open';
  #hasEnded = false;
  #hasPeerEnded = false;
  #hasSentReset = false;
  #receivedBytes = 0;
  #readBytes = 0;
  #bytesToAcknowledge = 0;

  constructor(clock: Clock, { program, id, address, settings }: Socket, route: Route) {
    this.program = program;
    this.id = id;
    this.address = address;
    this.#settings = settings;
    this.#clock = clock;
    this.#timeouts = new Timeouts(clock, this);
    this.outgoing = new Stream(clock, route, {
      hasWindow: () => this.peer.#hasWindow(),
      arrive: (piece) => this.peer.#receive(piece),
      heldBy: (obstacle) => this.isOpen && this.#timeouts.heldBy(obstacle),
    });
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get settings(): Settings {
    return this.#settings;
  }

  set settings(settings: Settings) {
    this.#settings = settings;
    if (this.isOpen) this.#timeouts.keepAlive();
    this.peer.outgoing.resume();
  }

  /** Completes the handshake. */
  answer(caller: Endpoint): void {
    this.peer = caller;
    caller.peer = this;
    this.#receive('established');
    this.outgoing.signal('established', this.#clock.now());
  }

  send(bytes: Buffer, atNs: number, expectsMore: boolean): void {
    if (this.isOpen) this.outgoing.write(bytes, atNs, expectsMore);
  }

  hasRead(totalBytes: number): void {
    this.#readBytes = totalBytes;
    this.peer.outgoing.resume();
  }

  end(atNs: number): void {
    if (this.isOpen && !this.#hasEnded) this.outgoing.signal('end', atNs);
    this.#hasEnded = true;
  }

  /** Unread data resets the connection, also data that a paused program has not been given yet. */
  close(totalRead: number, resets: boolean, atNs: number): void {
    if (!this.isOpen) return;
    if ((resets || totalRead < this.#receivedBytes) && !this.#isOver()) this.reset(atNs);
    else {
      this.end(atNs);
      this.#leave('closed');
    }
  }

  reset(atNs = this.#clock.now()): void {
    if (this.#hasSentReset) return;
    this.#hasSentReset = true;
    this.forget();
    this.outgoing.signal('reset', atNs);
  }

  /** Neither the program nor the peer is told. */
  forget(): void {
    this.outgoing.abandon();
    this.#leave('forgotten');
  }

  takeReset(): void {
    if (!this.#isOver()) this.#tell({ kind: 'reset', id: this.id });
    this.forget();
  }

  timeOut(): void {
    this.#tell({ kind: 'timed-out', id: this.id });
    this.forget();
  }

  probe(): boolean {
    if (!this.outgoing.isEmpty || this.#isOver()) return true;
    if (this.outgoing.route.isBlocked() || this.peer.outgoing.route.isBlocked()) return false;
    if (this.peer.#state === 'forgotten') this.peer.reset();
    return true;
  }

  /** Whether both sides have ended it, and all that this one has sent was taken. */
  #isOver(): boolean {
    return this.#hasPeerEnded && this.peer.#hasPeerEnded;
  }

  #leave(state: 'closed' | 'forgotten'): void {
    this.#state = state;
    this.#timeouts.stop();
    this.peer.outgoing.resume();
  }

  #hasWindow(): boolean {
    return !this.isOpen || this.#receivedBytes - this.#readBytes < this.#settings.windowBytes;
  }

  #tell(event: SocketEvent): void {
    if (this.isOpen) this.program.tell(encodeSocketEvent(event));
  }

  #receive(piece: Piece): void {
    this.#timeouts.heard();
    if (piece === 'reset') this.takeReset();
    else if (piece === 'end' && this.#state !== 'forgotten') {
      this.#hasPeerEnded = true;
      this.#tell({ kind: 'peer-shutdown', id: this.id });
    } else if (!this.isOpen) this.reset();
    else if (typeof piece !== 'string') this.#receiveBytes(piece);
    else {
      const { hasSmallBuffer, receiver } = this.outgoing.route;
      this.#tell({ kind: 'established', id: this.id, hasSmallBuffer, peerNode: receiver });
      this.#timeouts.keepAlive();
    }
  }

  #receiveBytes(bytes: Buffer): void {
    const { link } = this.peer.outgoing.route;
    if (link !== null) link.delivered++;
    this.#receivedBytes += bytes.length;
    this.#tell({ kind: 'received', id: this.id, bytes });
    this.#bytesToAcknowledge += bytes.length;
    if (this.#bytesToAcknowledge < ACKNOWLEDGED_BYTES_MIN) return;
    this.peer.#tell({ kind: 'acknowledged', id: this.peer.id, byteCount: this.#bytesToAcknowledge });
    this.#bytesToAcknowledge = 0;
  }
}
