/** Asks a described node whether it is ready, who leads and what time it is, by HTTP or with a program. */

import { describeUserValue, messageOf } from '../../../runtime/user-code/user-results.ts';
import { NoStatusError } from '../client/client-mistakes.ts';
import type { Node, NodeReport, Role } from '../system.ts';
import { filled, filledPattern, type Scope } from './placeholders.ts';
import { run } from './programs.ts';
import type { NodeDescription } from './schema.ts';

type Question = NonNullable<NodeDescription['time']>;
type Patterns = NonNullable<NodeDescription['status']>;

const ANSWER_MS = 2000;
/** A date with its zone, or the seconds since 1970 followed by any digits of their fraction. */
const TIME = /\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)|(?<![\d.])(\d{10})\.?(\d*)/;

export function questionsOf(
  { ready, status, time, environment }: NodeDescription,
  lists: Scope['lists'],
  folder: string,
): Role {
  const get = ({ http = '', port }: Question, node: Node): Promise<Response> => {
    const origin = port === undefined ? node.url : `http://${node.host}:${node.ports[port]}`;
    return fetch(origin + filled(http, { node, lists }), { signal: AbortSignal.timeout(ANSWER_MS) });
  };
  const ask = async (question: Question, node: Node): Promise<string> => {
    const { command } = question;
    if (command !== undefined) return run({ command, environment }, { node, lists }, folder, ANSWER_MS);
    const response = await get(question, node);
    const text = await response.text();
    // Endpoints for load balancers answer 503 on all nodes but the leader.
    if (response.ok || response.status === 503) return text;
    throw new Error(`${question.http} answered HTTP ${response.status}`);
  };
  return {
    ...(ready && {
      ready(node) {
        if (ready.output !== undefined) return node.output.includes(filled(ready.output, { node, lists }));
        return ready.http === undefined ? ask(ready, node) : get(ready, node);
      },
    }),
    ...(status && {
      async status(node) {
        try {
          return reportIn(await ask(status, node), status, { node, lists });
        } catch (error) {
          throw new NoStatusError(messageOf(error));
        }
      },
    }),
    ...(time && { time: async (node) => timeIn(await ask(time, node)) }),
  };
}

function reportIn(text: string, { leader, term, members }: Patterns, scope: Scope): NodeReport {
  if (leader === undefined) {
    if (/^\s*\{.*"role"/s.test(text)) return JSON.parse(text);
    throw new Error(
      `${describeUserValue(text)} is not JSON with a "role": give "leader" a pattern that only a leader's answer matches`,
    );
  }
  const found = (pattern: string | undefined): string[] =>
    pattern === undefined ? [] : [...text.matchAll(filledPattern(pattern, scope))].map(([all, group = all]) => group);
  const [number] = found(term);
  return {
    role: found(leader).length > 0 ? 'leader' : 'follower',
    ...(number !== undefined && { term: Number(number) }),
    members: [...new Set(found(members).map((name) => scope.node.nodes[Number(name) - 1] ?? name))],
  };
}

/** The first time in a text, in milliseconds since 1970. */
export function timeIn(text: string): number {
  const [date = '', seconds, fraction] = TIME.exec(text) ?? [];
  const ms = seconds === undefined ? Date.parse(date) : Math.round(Number(`${seconds}.${fraction}`) * 1000);
  if (Number.isNaN(ms))
    throw new Error(`${describeUserValue(text)} holds neither a Unix time nor an ISO date with a zone`);
  return ms;
}
