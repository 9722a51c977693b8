/**
 * Builds the functions `ready`, `status` and `time` for a system in YAML. They query a node by HTTP or by running a
 * program, and parse the answer.
 */

import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import { NoStatusError } from '../client/client-mistakes.ts';
import type { Node, NodeReport, Role } from '../system.ts';
import { expandPattern, expandPlaceholders, type PlaceholderScope } from './placeholders.ts';
import { runProgram } from './programs.ts';
import type { NodeDescription } from './schema.ts';

type NodeQuery = NonNullable<NodeDescription['time']>;
type StatusPatterns = NonNullable<NodeDescription['status']>;

const QUERY_TIMEOUT_MS = 2000;
/** A date with its zone, or the seconds since 1970 followed by any digits of their fraction. */
const TIME_PATTERN = /\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)|(?<![\d.])(\d{10})\.?(\d*)/;

export function createQueryFunctions(
  { ready, status, time, environment }: NodeDescription,
  lists: PlaceholderScope['lists'],
  folder: string,
): Role {
  const httpGet = ({ http = '', port }: NodeQuery, node: Node): Promise<Response> => {
    const origin = port === undefined ? node.url : `http://${node.host}:${node.ports[port]}`;
    return fetch(origin + expandPlaceholders(http, { node, lists }), { signal: AbortSignal.timeout(QUERY_TIMEOUT_MS) });
  };
  const runQuery = async (query: NodeQuery, node: Node): Promise<string> => {
    const { command } = query;
    if (command !== undefined) return runProgram({ command, environment }, { node, lists }, folder, QUERY_TIMEOUT_MS);
    const response = await httpGet(query, node);
    const text = await response.text();
    // Endpoints for load balancers answer 503 on all nodes but the leader.
    if (response.ok || response.status === 503) return text;
    throw new Error(`${query.http} answered HTTP ${response.status}`);
  };
  return {
    ...(ready && {
      ready(node) {
        if (ready.output !== undefined) return node.output.includes(expandPlaceholders(ready.output, { node, lists }));
        return ready.http === undefined ? runQuery(ready, node) : httpGet(ready, node);
      },
    }),
    ...(status && {
      async status(node) {
        try {
          return parseStatus(await runQuery(status, node), status, { node, lists });
        } catch (error) {
          throw new NoStatusError(messageOf(error));
        }
      },
    }),
    ...(time && { time: async (node) => parseTimeMs(await runQuery(time, node)) }),
  };
}

function parseStatus(text: string, { leader, term, members }: StatusPatterns, scope: PlaceholderScope): NodeReport {
  if (leader === undefined) {
    if (/^\s*\{.*"role"/s.test(text)) return JSON.parse(text);
    throw new Error(
      `${describeUserValue(text)} is not JSON with a "role": give "leader" a pattern that only a leader's answer matches`,
    );
  }
  const findMatches = (pattern: string | undefined): string[] =>
    pattern === undefined
      ? []
      : [...text.matchAll(expandPattern(pattern, scope))].map(([match, group = match]) => group);
  const [termText] = findMatches(term);
  return {
    role: findMatches(leader).length > 0 ? 'leader' : 'follower',
    ...(termText !== undefined && { term: Number(termText) }),
    // A store may list a member by its number, from 1, instead of its name.
    members: [...new Set(findMatches(members).map((name) => scope.node.nodes[Number(name) - 1] ?? name))],
  };
}

/** The first time in a text, in milliseconds since 1970. */
export function parseTimeMs(text: string): number {
  const [date = '', seconds, fraction] = TIME_PATTERN.exec(text) ?? [];
  const ms = seconds === undefined ? Date.parse(date) : Math.round(Number(`${seconds}.${fraction}`) * 1000);
  if (Number.isNaN(ms))
    throw new Error(`${describeUserValue(text)} holds neither a Unix time nor an ISO date with a zone`);
  return ms;
}
