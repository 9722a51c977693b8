/** Handles a node's incoming connections. The first frame identifies the sender as a client or a peer. */

import type { Socket } from 'node:net';
import type { NodeRequest, PeerFrame } from '../../../hosted-node.ts';
import type { NodeId } from '../../../world.ts';
import { FrameSplitter, FrameWriter, forEachFrame, parseFrame } from './frames.ts';
import { type Hello, parseHello } from './hello.ts';

/** A client that does not read its answers is cut off at this backlog. */
const CLIENT_BACKLOG_BYTES_MAX = 64 * 1024 * 1024;

export interface Receiver {
  onFrame(from: NodeId, frame: PeerFrame): void;
  onRequest?(request: NodeRequest): void;
  /** A client has sent its hello; `writer` sends responses to that client. */
  onClient?(writer: FrameWriter): void;
  /** `problem`: why the connection was closed from this side, or null. */
  onClosed?(problem: string | null): void;
}

/**
 * Reads one connection until it ends. Closes it if it belongs to another trial or its frames do not match its hello.
 */
export function serveConnection(socket: Socket, node: NodeId, token: string, receiver: Receiver): void {
  const splitter = new FrameSplitter();
  let hello: Hello | null = null;
  let writer: FrameWriter | null = null;
  let problem: string | null = null;

  /** Returns what is wrong with the frame, or null. */
  const handleFrame = (value: unknown): string | null => {
    if (hello === null) {
      hello = parseHello(value, token);
      // A 'link' hello is meant for the network process. A wrong hello most likely comes from another trial, which used
      // this port a moment ago.
      if (hello === null || hello.hello === 'link' || hello.to !== node) return 'a stranger';
      if (hello.hello === 'client') {
        writer = new FrameWriter(socket);
        receiver.onClient?.(writer);
      }
    } else if (hello.hello === 'peer') {
      if (!isPeerFrame(value)) return 'not a message between nodes';
      receiver.onFrame(hello.from, value);
    } else {
      if (!isRequest(value)) return 'not a request';
      if (writer !== null && writer.backlogBytes > CLIENT_BACKLOG_BYTES_MAX) return 'the client reads no answers';
      receiver.onRequest?.(value);
    }
    return null;
  };

  const closeWithProblem = (why: string): void => {
    problem = why;
    socket.destroy();
  };

  socket.on('data', (chunk: Buffer) => {
    let batch: Buffer | null;
    try {
      batch = splitter.push(chunk);
    } catch (error) {
      closeWithProblem((error as Error).message);
      return;
    }
    if (batch === null) return;
    const frames = batch;
    forEachFrame(frames, (start, end) => {
      if (problem !== null) return;
      let value: unknown;
      try {
        value = parseFrame(frames, start, end);
      } catch (error) {
        closeWithProblem((error as Error).message);
        return;
      }
      // Deliberately not in a try block: an exception in the replica is not the sender's fault and must end the
      // process.
      const frameProblem = handleFrame(value);
      if (frameProblem !== null) closeWithProblem(frameProblem);
    });
  });
  socket.on('error', () => {});
  socket.on('close', () => receiver.onClosed?.(problem));
}

/** Checks only the envelope; the replica validates the rest and responds with bad-request. */
function isRequest(value: unknown): value is NodeRequest {
  if (typeof value !== 'object' || value === null) return false;
  const { kind, id } = value as { [name: string]: unknown };
  return typeof kind === 'string' && Number.isSafeInteger(id);
}

function isPeerFrame(value: unknown): value is PeerFrame {
  if (typeof value !== 'object' || value === null) return false;
  const { type, term } = value as { [name: string]: unknown };
  return typeof type === 'string' && Number.isSafeInteger(term);
}
