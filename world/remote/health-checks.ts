/**
 * Builds the health checks that show whether a fault on an external cluster took effect: TCP connections to each node's
 * port, and the `ready`, `status` and `reaches` functions of the user's system file. The port checks never send data.
 */

import { isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import { connectAndHalfClose, tryToConnect } from '../processes/supervisor/readiness.ts';
import { allLinks, type FaultHook, type NodeId } from '../world.ts';

export const HEALTH_CHECK_TIMEOUT_MS = 2000;
/**
 * Limits connections to a server that sends a greeting. MySQL does, and blocks a host after 100 connections in a row
 * that did not log in.
 */
const GREETINGS_MAX = 40;

export interface RemoteNode {
  readonly id: NodeId;
  readonly host: string;
  readonly port: number;
}

export interface SystemChecks<Node> {
  ready?(node: Node): unknown;
  status?(node: Node): unknown;
  reaches?(link: { readonly from: Node; readonly to: Node }): unknown;
}

export interface HealthCheck {
  readonly node: NodeId;
  /** For a link check, the node that `node` should reach. */
  readonly to?: NodeId;
  /** For a port check, the hook that should make it fail. Unlike other checks, it does not depend on other nodes. */
  readonly portFor?: FaultHook;
  /** The check passes while the node is leader. */
  readonly isLeaderCheck?: boolean;
  /** Describes a failure for the report: "n1 accepted no connection". */
  readonly failureText: string;
  /** Returns null if the check has used up its connections. A rejection counts as a failure. */
  run(): Promise<boolean> | null;
}

export function buildHealthChecks<Node extends RemoteNode>(
  system: SystemChecks<Node>,
  nodes: readonly Node[],
): HealthCheck[] {
  const nodeOf = (id: NodeId) => nodes.find((node) => node.id === id) as Node;
  const names = (['ready', 'status'] as const).filter((name) => system[name] !== undefined);
  const nodeChecks = nodes.flatMap((node) =>
    names.map(
      (name): HealthCheck => ({
        node: node.id,
        failureText: `${name}() failed for ${node.id}`,
        run: async () => isHealthyAnswer(await system[name]?.(node)),
      }),
    ),
  );
  const leaderChecks = (system.status === undefined ? [] : nodes).map(
    (node): HealthCheck => ({
      node: node.id,
      isLeaderCheck: true,
      failureText: `${node.id} stopped leading`,
      run: async () => isLeaderStatus(await system.status?.(node)),
    }),
  );
  const links = system.reaches === undefined ? [] : allLinks(nodes.map(({ id }) => id));
  const linkChecks = links.map(
    ({ from, to }): HealthCheck => ({
      node: from,
      to,
      failureText: `${from} did not reach ${to}`,
      run: async () => isHealthyAnswer(await system.reaches?.({ from: nodeOf(from), to: nodeOf(to) })),
    }),
  );
  return [
    ...nodes.filter(({ host, port }) => host !== '' && port > 0).flatMap(buildPortChecks),
    ...nodeChecks,
    ...leaderChecks,
    ...linkChecks,
  ];
}

/** On one line, since the error of a failed command ends with the command's output. */
export const describeHookError = (error: unknown): string =>
  messageOf(error)
    .trim()
    .replace(/[\r\n]+/g, '; ');

async function isLeaderStatus(status: unknown): Promise<boolean> {
  return Object(isResponse(status) ? await status.json() : status).role === 'leader';
}

function isHealthyAnswer(answer: unknown): boolean {
  if (!isResponse(answer)) return answer !== false;
  answer.arrayBuffer().catch(() => {});
  return answer.ok;
}

function buildPortChecks({ id, host, port }: RemoteNode): HealthCheck[] {
  let connections = 0;
  let sendsGreeting = false;
  const checkReacts = async (): Promise<boolean> => {
    const reaction = await connectAndHalfClose(host, port);
    sendsGreeting ||= reaction === 'data';
    return reaction === 'data' || reaction === 'end';
  };
  // A proxy for a dead node may accept and then reset. Whether `connect` notices that is a race, so after one reset the
  // check also waits for the server's reaction.
  let hasReset = false;
  const checkAccepts = async (): Promise<boolean> => {
    if (hasReset) return (await connectAndHalfClose(host, port)) !== 'error';
    const result = await tryToConnect(host, port);
    hasReset = result === 'ECONNRESET';
    return result === 'connect';
  };
  const limitConnections = (check: () => Promise<boolean>) => () => {
    // Finds out in time whether the server sends a greeting.
    if (++connections === GREETINGS_MAX / 2) void checkReacts();
    return sendsGreeting && connections > GREETINGS_MAX ? null : check();
  };
  return [
    { node: id, portFor: 'kill', failureText: `${id} accepted no connection`, run: limitConnections(checkAccepts) },
    { node: id, portFor: 'pause', failureText: `${id} did not react on its port`, run: limitConnections(checkReacts) },
  ];
}
