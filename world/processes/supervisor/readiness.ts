/** Waits until a newly started program is serving. */

import net from 'node:net';
import { isResponse, messageOf } from '../../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../../runtime/with-timeout.ts';
import type { LinkCounts, NodeId } from '../../world.ts';
import type { NetworkProcess } from '../network/network-process.ts';

/** The pause between checks is a tenth of the time waited so far, within these bounds. */
const RETRY_MS = { min: 20, max: 200 };
/** A check that hangs is abandoned and retried after this long. */
const CHECK_TIMEOUT_MS = 2000;

export const DEFAULT_START_TIMEOUT_MS = 30_000;
/** A program that cannot start has usually exited by then. */
export const QUIET_START_MS = 2000;

/** Connects and hangs up. Resolves to "connect", "timeout" or an error code. */
export function tryToConnect(host: string, port: number): Promise<string | undefined> {
  const socket = net.connect({ host, port, timeout: CHECK_TIMEOUT_MS });
  return new Promise<string | undefined>((resolve) => {
    for (const event of ['connect', 'timeout']) socket.on(event, () => resolve(event));
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code));
  }).finally(() => socket.destroy());
}

export async function acceptsConnections(host: string, port: number): Promise<boolean> {
  return (await tryToConnect(host, port)) === 'connect';
}

/** Whether the host actively refuses connections to the port. A timeout does not count as a refusal. */
export async function refusesConnections(host: string, port: number): Promise<boolean> {
  return (await tryToConnect(host, port)) === 'ECONNREFUSED';
}

/**
 * Connects, and ends its own half of the connection. The kernel accepts connections for a frozen process, but only a
 * running one greets or hangs up in turn. This works without knowing the protocol. Resolves to the socket's event.
 */
export function connectAndHalfClose(host: string, port: number): Promise<string> {
  const socket = net.connect({ host, port, timeout: CHECK_TIMEOUT_MS }).unref().end();
  return new Promise<string>((resolve) => {
    for (const event of ['data', 'end', 'timeout', 'error']) socket.on(event, () => resolve(event));
  }).finally(() => socket.destroy());
}

export const countSentBy = (node: NodeId, links: readonly LinkCounts[]): number =>
  links.reduce((sum, link) => sum + (link.from === node ? link.sent : 0), 0);

/** The check for a node without a port. It is ready once it sends something to another node, or has run for a while. */
export function createOutgoingTrafficCheck(node: NodeId, network: NetworkProcess): () => Promise<boolean> {
  const countSent = (): Promise<number> =>
    new Promise((resolve) => network.counts((links) => resolve(countSentBy(node, links))));
  const startedAtMs = performance.now();
  const before = countSent();
  return async () => (await countSent()) > (await before) || performance.now() - startedAtMs > QUIET_START_MS;
}

/**
 * Repeats the system's check until it passes, then calls `ready`. A check fails if it throws, or returns false or a
 * `fetch` response that is not ok. After `startMs` this calls `late` with the reason, and keeps checking until the
 * returned function is called.
 */
export function waitUntilReady<Node extends { readonly host: string; readonly port: number }>(
  node: Node,
  system: { ready?(node: Node): unknown },
  startMs: number | undefined,
  on: { ready(): void; late(why: string): void },
): () => void {
  const { host, port } = node;
  const limitMs = startMs ?? DEFAULT_START_TIMEOUT_MS;
  const notReadyText = system.ready
    ? 'its "ready" check has not returned true'
    : `nothing accepts connections at ${host}:${port}`;
  const check = async (): Promise<string | null> => {
    const answer = await (system.ready ? system.ready(node) : acceptsConnections(host, port));
    if (!isResponse(answer)) return answer === false ? notReadyText : null;
    // An unread body would hold on to its connection.
    answer.arrayBuffer().catch(() => {});
    return answer.ok ? null : `its "ready" check got HTTP ${answer.status}`;
  };
  let problem: string | null = notReadyText;
  let isStopped = false;
  const timeoutText = `was not ready ${limitMs / 1000} s after its start (to wait longer, set --start-time)`;
  const timer = setTimeout(() => on.late(`${timeoutText}: ${problem}`), limitMs).unref();
  const stop = (): void => {
    isStopped = true;
    clearTimeout(timer);
  };
  const startedAtMs = performance.now();
  const pauseMs = (): number => Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, (performance.now() - startedAtMs) / 10));
  const attempt = async (): Promise<void> => {
    problem = await withTimeout(check(), CHECK_TIMEOUT_MS, notReadyText).catch((error) =>
      messageOf(error) === notReadyText ? notReadyText : `its "ready" says: ${messageOf(error)}`,
    );
    if (isStopped) return;
    if (problem !== null) return void setTimeout(attempt, pauseMs()).unref();
    stop();
    on.ready();
  };
  void attempt();
  return stop;
}
