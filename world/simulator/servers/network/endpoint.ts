/**
 * One end of a simulated TCP connection, in the role of its machine's kernel: it keeps working while its program is
 * paused, and outlasts it. It handles the receive window, FIN and RST, sends through a `TcpStream`, and passes what
 * arrives to the program's socket in the tracer.
 */

import type { Clock } from '../../../world.ts';
import { ACKNOWLEDGED_BYTES_MIN } from '../../protocol/constants.ts';
import type { RunningProgram } from '../running-program.ts';
import { encodeSocketEvent, type SocketAddress, type SocketEvent, type SocketSettings } from './records.ts';
import type { TcpRoute } from './routes.ts';
import { type TcpSegment, TcpStream } from './stream.ts';
import { TcpTimeouts } from './timeouts.ts';

/** What listeners, pending connects and endpoints have in common. */
export interface SimulatedSocket {
  readonly program: RunningProgram;
  readonly id: number;
  readonly address: SocketAddress;
  settings: SocketSettings;
}

export class TcpEndpoint implements SimulatedSocket {
  readonly program: RunningProgram;
  readonly id: number;
  readonly address: SocketAddress;
  readonly outgoing: TcpStream;
  peer: TcpEndpoint = this;
  readonly #clock: Clock;
  readonly #timeouts: TcpTimeouts;
  #settings: SocketSettings;
  /** A closed end still sends what it has. One that is forgotten answers everything with a reset. */
  #state: 'open' | 'closed' | 'forgotten' = 'open';
  #hasSentFin = false;
  #hasReceivedFin = false;
  #hasSentReset = false;
  #receivedBytes = 0;
  #readBytes = 0;
  #bytesToAcknowledge = 0;

  constructor(clock: Clock, { program, id, address, settings }: SimulatedSocket, route: TcpRoute) {
    this.program = program;
    this.id = id;
    this.address = address;
    this.#settings = settings;
    this.#clock = clock;
    this.#timeouts = new TcpTimeouts(clock, this);
    this.outgoing = new TcpStream(clock, route, {
      hasWindow: () => this.peer.#hasWindow(),
      onSegment: (segment) => this.peer.#receive(segment),
      onObstacle: (obstacle) => this.isOpen && this.#timeouts.onObstacle(obstacle),
    });
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get settings(): SocketSettings {
    return this.#settings;
  }

  set settings(settings: SocketSettings) {
    this.#settings = settings;
    if (this.isOpen) this.#timeouts.scheduleKeepAlive();
    this.peer.outgoing.resume();
  }

  /** Call this on the accepting end. */
  completeHandshake(caller: TcpEndpoint): void {
    this.peer = caller;
    caller.peer = this;
    this.#receive('established');
    this.outgoing.sendControl('established', this.#clock.now());
  }

  send(bytes: Buffer, atNs: number, expectsMore: boolean): void {
    if (this.isOpen) this.outgoing.write(bytes, atNs, expectsMore);
  }

  onRead(totalBytes: number): void {
    this.#readBytes = totalBytes;
    this.peer.outgoing.resume();
  }

  shutdown(atNs: number): void {
    if (this.isOpen && !this.#hasSentFin) this.outgoing.sendControl('end', atNs);
    this.#hasSentFin = true;
  }

  /** Unread data resets the connection, also data that a paused program has not been given yet. */
  close(totalRead: number, sendsReset: boolean, atNs: number): void {
    if (!this.isOpen) return;
    if ((sendsReset || totalRead < this.#receivedBytes) && !this.#isFullyShutDown()) this.reset(atNs);
    else {
      this.shutdown(atNs);
      this.#leaveOpenState('closed');
    }
  }

  reset(atNs = this.#clock.now()): void {
    if (this.#hasSentReset) return;
    this.#hasSentReset = true;
    this.forget();
    this.outgoing.sendControl('reset', atNs);
  }

  /** Drops the connection's state, as a power cut does. Neither the program nor the peer is notified. */
  forget(): void {
    this.outgoing.abandon();
    this.#leaveOpenState('forgotten');
  }

  onReset(): void {
    if (!this.#isFullyShutDown()) this.#notifyProgram({ kind: 'reset', id: this.id });
    this.forget();
  }

  timeOut(): void {
    this.#notifyProgram({ kind: 'timed-out', id: this.id });
    this.forget();
  }

  /** Sends a keep-alive probe if the connection is idle. Returns false if it goes unanswered. */
  probe(): boolean {
    if (!this.outgoing.isEmpty || this.#isFullyShutDown()) return true;
    if (this.outgoing.route.isBlocked() || this.peer.outgoing.route.isBlocked()) return false;
    if (this.peer.#state === 'forgotten') this.peer.reset();
    return true;
  }

  /** Whether each side has received the other's FIN. */
  #isFullyShutDown(): boolean {
    return this.#hasReceivedFin && this.peer.#hasReceivedFin;
  }

  #leaveOpenState(state: 'closed' | 'forgotten'): void {
    this.#state = state;
    this.#timeouts.stop();
    this.peer.outgoing.resume();
  }

  #hasWindow(): boolean {
    return !this.isOpen || this.#receivedBytes - this.#readBytes < this.#settings.windowBytes;
  }

  #notifyProgram(event: SocketEvent): void {
    if (this.isOpen) this.program.sendRecord(encodeSocketEvent(event));
  }

  #receive(segment: TcpSegment): void {
    this.#timeouts.notePeerActivity();
    // A segment is a buffer of data, or 'reset' (RST), 'end' (FIN) or 'established' (the end of the handshake).
    if (segment === 'reset') this.onReset();
    else if (segment === 'end' && this.#state !== 'forgotten') {
      this.#hasReceivedFin = true;
      this.#notifyProgram({ kind: 'peer-shutdown', id: this.id });
    } else if (!this.isOpen) this.reset();
    else if (typeof segment !== 'string') this.#receiveBytes(segment);
    else {
      const { hasSmallBuffer, receiver } = this.outgoing.route;
      this.#notifyProgram({ kind: 'established', id: this.id, hasSmallBuffer, peerNode: receiver });
      this.#timeouts.scheduleKeepAlive();
    }
  }

  #receiveBytes(bytes: Buffer): void {
    const { link } = this.peer.outgoing.route;
    if (link !== null) link.delivered++;
    this.#receivedBytes += bytes.length;
    this.#notifyProgram({ kind: 'received', id: this.id, bytes });
    this.#bytesToAcknowledge += bytes.length;
    if (this.#bytesToAcknowledge < ACKNOWLEDGED_BYTES_MIN) return;
    this.peer.#notifyProgram({ kind: 'acknowledged', id: this.peer.id, byteCount: this.#bytesToAcknowledge });
    this.#bytesToAcknowledge = 0;
  }
}
