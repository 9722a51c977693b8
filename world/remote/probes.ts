/** The questions that Ordeal can put to a running cluster by itself. None of them sends data to a port. */

import { isResponse, messageOf } from '../../runtime/user-code/user-answers.ts';
import { knock, tryToConnect } from '../processes/supervisor/readiness.ts';
import { allLinks, type Hook, type NodeId } from '../world.ts';

export const PROBE_TIMEOUT_MS = 2000;
/** MySQL, which speaks first, blocks a host after 100 connections in a row that did not log in. */
const GREETINGS_MAX = 40;

export interface RemoteNode {
  readonly id: NodeId;
  readonly host: string;
  readonly port: number;
}

export interface Checks<Node> {
  ready?(node: Node): unknown;
  status?(node: Node): unknown;
  reaches?(link: { readonly from: Node; readonly to: Node }): unknown;
}

export interface Probe {
  readonly node: NodeId;
  /** Set if it asks about the link to this node. */
  readonly to?: NodeId;
  /** Set if it asks the node's port, which does not depend on other nodes: the hook that silences it. */
  readonly portFor?: Hook;
  /** It asks whether the node leads. */
  readonly isOfLeader?: boolean;
  /** What it means if the answer is no. */
  readonly words: string;
  /** Null if it may not be asked any more. A rejection means no. */
  ask(): Promise<boolean> | null;
}

export function probesOf<Node extends RemoteNode>(system: Checks<Node>, nodes: readonly Node[]): Probe[] {
  const nodeOf = (id: NodeId) => nodes.find((node) => node.id === id) as Node;
  const names = (['ready', 'status'] as const).filter((name) => system[name] !== undefined);
  const ofChecks = nodes.flatMap((node) =>
    names.map(
      (name): Probe => ({
        node: node.id,
        words: `${name}() failed for ${node.id}`,
        ask: async () => isYes(await system[name]?.(node)),
      }),
    ),
  );
  const ofLeaders = (system.status === undefined ? [] : nodes).map(
    (node): Probe => ({
      node: node.id,
      isOfLeader: true,
      words: `${node.id} stopped leading`,
      ask: async () => leads(await system.status?.(node)),
    }),
  );
  const links = system.reaches === undefined ? [] : allLinks(nodes.map(({ id }) => id));
  const ofLinks = links.map(
    ({ from, to }): Probe => ({
      node: from,
      to,
      words: `${from} did not reach ${to}`,
      ask: async () => isYes(await system.reaches?.({ from: nodeOf(from), to: nodeOf(to) })),
    }),
  );
  return [
    ...nodes.filter(({ host, port }) => host !== '' && port > 0).flatMap(portProbes),
    ...ofChecks,
    ...ofLeaders,
    ...ofLinks,
  ];
}

/** On one line, since the error of a failed command ends with the command's output. */
export const failureOfHook = (error: unknown): string =>
  messageOf(error)
    .trim()
    .replace(/[\r\n]+/g, '; ');

async function leads(status: unknown): Promise<boolean> {
  return Object(isResponse(status) ? await status.json() : status).role === 'leader';
}

function isYes(answer: unknown): boolean {
  if (!isResponse(answer)) return answer !== false;
  answer.arrayBuffer().catch(() => {});
  return answer.ok;
}

function portProbes({ id, host, port }: RemoteNode): Probe[] {
  let connections = 0;
  let speaksFirst = false;
  const reacts = async (): Promise<boolean> => {
    const reaction = await knock(host, port);
    speaksFirst ||= reaction === 'data';
    return reaction === 'data' || reaction === 'end';
  };
  // A proxy for a dead node may accept and then reset. Whether `connect` notices that is a race, so ask for more.
  let hasReset = false;
  const accepts = async (): Promise<boolean> => {
    if (hasReset) return (await knock(host, port)) !== 'error';
    const result = await tryToConnect(host, port);
    hasReset = result === 'ECONNRESET';
    return result === 'connect';
  };
  const sparingly = (ask: () => Promise<boolean>) => () => {
    // Finds out whether the server speaks first.
    if (++connections === GREETINGS_MAX / 2) void reacts();
    return speaksFirst && connections > GREETINGS_MAX ? null : ask();
  };
  return [
    { node: id, portFor: 'kill', words: `${id} accepted no connection`, ask: sparingly(accepts) },
    { node: id, portFor: 'pause', words: `${id} did not react on its port`, ask: sparingly(reacts) },
  ];
}
