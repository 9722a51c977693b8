/**
 * The trial's connection to one node, shared by all clients and multiplexed by request id. Each request gets exactly
 * one result, which distinguishes "definitely not sent" from "may have arrived".
 */

import net from 'node:net';
import { MS } from '../../../history/time-units.ts';
import type { NodeRequest, NodeResponse, RequestResult } from '../../hosted-node.ts';
import type { NodeId } from '../../world.ts';
import { FrameError, FrameSplitter, FrameWriter, forEachFrame, parseFrame } from '../network/messages/frames.ts';
import type { Hello } from '../network/messages/hello.ts';

/** Delay before reconnecting to a running node. */
const RETRY_MS = 10;
/** Requests are not sent while a node has more than this many unread bytes. */
const BACKLOG_BYTES_MAX = 16 * 1024 * 1024;

interface PendingRequest {
  readonly done: (result: RequestResult) => void;
  readonly timer: NodeJS.Timeout;
}

export class ClientConnection {
  readonly #node: NodeId;
  readonly #hello: string;
  #port: number | null = null;
  #socket: net.Socket | null = null;
  #writer: FrameWriter | null = null;
  readonly #pending = new Map<number, PendingRequest>();
  #onConnected: ((connected: boolean) => void) | null = null;

  constructor(node: NodeId, token: string) {
    this.#node = node;
    const hello: Hello = { hello: 'client', token, to: node };
    this.#hello = JSON.stringify(hello);
  }

  /** Connects to the node at this port, and reconnects whenever the connection breaks. */
  open(port: number): void {
    this.#port = port;
    this.#connect(port);
  }

  /**
   * Resolves to true once the node has accepted the connection, or to false if it ends first. Only the latest caller is
   * answered.
   */
  connected(): Promise<boolean> {
    return new Promise((resolve) => {
      if (this.#writer !== null) resolve(true);
      else this.#onConnected = resolve;
    });
  }

  /** Disconnects and stops reconnecting. Pending requests end as `no-answer`. */
  close(reason: string): void {
    this.#port = null;
    this.#onConnected?.(false);
    this.#socket?.destroy();
    this.#abandonPending(reason);
  }

  /** `request.id` must be unique among the pending requests to this node. */
  request(request: NodeRequest, timeoutNs: number, done: (result: RequestResult) => void): void {
    const problem = this.#send(request);
    if (problem !== null) {
      setImmediate(done, { kind: 'not-sent', reason: problem });
      return;
    }
    const { id } = request;
    const timer = setTimeout(
      () => this.#finish(id, { kind: 'no-answer', reason: `${this.#node} did not answer in time` }),
      Math.ceil(timeoutNs / MS),
    );
    this.#pending.set(id, { done, timer });
  }

  /** Returns why the request was not sent, or null. */
  #send(request: NodeRequest): string | null {
    if (this.#writer === null) return `no connection to ${this.#node}`;
    if (this.#pending.has(request.id)) return `request id ${request.id} is still in use`;
    if (this.#writer.backlogBytes > BACKLOG_BYTES_MAX) return `${this.#node} does not read its requests`;
    try {
      this.#writer.write(JSON.stringify(request));
      return null;
    } catch (error) {
      if (error instanceof FrameError) return `the request is too large: ${error.message}`;
      throw error;
    }
  }

  #finish(id: number, result: RequestResult): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    clearTimeout(pending.timer);
    pending.done(result);
  }

  #connect(port: number): void {
    const socket = net.connect({ host: '127.0.0.1', port, noDelay: true });
    this.#socket = socket;
    socket.on('connect', () => {
      if (this.#socket !== socket) return;
      this.#writer = new FrameWriter(socket);
      this.#writer.write(this.#hello);
      this.#onConnected?.(true);
    });
    const splitter = new FrameSplitter();
    socket.on('data', (chunk: Buffer) => this.#receive(socket, splitter, chunk));
    socket.on('error', () => {});
    socket.on('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = null;
      this.#abandonPending(`the connection to ${this.#node} broke`);
      setTimeout(() => {
        if (this.#port === port && this.#socket === null) this.#connect(port);
      }, RETRY_MS);
    });
  }

  #receive(socket: net.Socket, splitter: FrameSplitter, chunk: Buffer): void {
    const responses: NodeResponse[] = [];
    try {
      const batch = splitter.push(chunk);
      if (batch !== null)
        forEachFrame(batch, (start, end) => {
          const value = parseFrame(batch, start, end);
          if (!isResponse(value)) throw new FrameError(`${this.#node} sent something that is no response`);
          responses.push(value);
        });
    } catch (error) {
      socket.destroy(error as Error);
    }
    // A response with no pending request arrived too late and is ignored.
    for (const response of responses) this.#finish(response.id, { kind: 'response', response });
  }

  #abandonPending(reason: string): void {
    this.#writer = null;
    this.#socket = null;
    const ids = [...this.#pending.keys()];
    for (const id of ids) this.#finish(id, { kind: 'no-answer', reason });
  }
}

function isResponse(value: unknown): value is NodeResponse {
  if (typeof value !== 'object' || value === null) return false;
  const { id, ok } = value as { [name: string]: unknown };
  return typeof id === 'number' && typeof ok === 'boolean';
}
