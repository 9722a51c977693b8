/**
 * A node's outgoing connections: one per peer, each to the network process, which forwards the frames. A broken
 * connection is retried every RETRY_MS, so that a healed link carries messages within a heartbeat. Frames for an
 * unreachable peer are dropped, oldest first.
 */

import net from 'node:net';
import type { NodeId } from '../../../world.ts';
import { FrameWriter } from './frames.ts';
import type { Hello } from './hello.ts';

export const RETRY_MS = 25;
/** How many of the most recent frames are buffered for a peer while there is no connection. */
const BUFFERED_FRAMES_MAX = 64;
/** Frames are dropped while a connection's backlog is this large. */
const BACKLOG_BYTES_MAX = 8 * 1024 * 1024;

export class Peer {
  readonly #networkPort: number;
  readonly #hello: string;
  #writer: FrameWriter | null = null;
  #buffered: string[] = [];

  constructor(from: NodeId, to: NodeId, networkPort: number, token: string) {
    this.#networkPort = networkPort;
    const hello: Hello = { hello: 'link', token, from, to };
    this.#hello = JSON.stringify(hello);
    this.#connect();
  }

  /** Sends the text of a frame, or drops it. Throws FrameError if it is larger than a frame may be. */
  send(text: string): void {
    if (this.#writer === null) {
      if (this.#buffered.length >= BUFFERED_FRAMES_MAX) this.#buffered.shift();
      this.#buffered.push(text);
    } else if (this.#writer.backlogBytes < BACKLOG_BYTES_MAX) this.#writer.write(text);
  }

  /** Resolves when the frames sent so far have left this process. Does not wait for a missing connection. */
  async flush(): Promise<void> {
    await this.#writer?.flush();
  }

  #connect(): void {
    const socket = net.connect({ host: '127.0.0.1', port: this.#networkPort, noDelay: true });
    socket.on('connect', () => {
      const writer = new FrameWriter(socket);
      writer.write(this.#hello);
      for (const text of this.#buffered) writer.write(text);
      this.#buffered = [];
      this.#writer = writer;
    });
    // The network process sends nothing here; we read only to detect that it closed the link.
    socket.resume();
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#writer = null;
      setTimeout(() => this.#connect(), RETRY_MS);
    });
  }
}
