/** Messages of the Maelstrom protocol: one JSON object a line. */

import { z } from 'zod';
import { parseExactly } from '../../history/large-integers.ts';
import type { Json } from '../../history/operation.ts';

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export type Body = { readonly [field: string]: Json | undefined };

export const NO_SUCH_KEY = 20;
export const OTHER_VALUE = 22;
const SHOWN_CHARS = 120;

/** What nodes say to each other is their own business, so the body is not checked here. */
const envelope = z.object({
  src: z.string(),
  dest: z.string(),
  body: z.unknown().refine((body) => body != null, 'it is missing'),
});

/** If the line is not a message, returns the rest of a sentence that begins with the node's name. */
export function parseMessage(line: string): Message | string {
  let json: Json;
  try {
    json = parseExactly(line);
  } catch (error) {
    return notJson(line, (error as Error).message);
  }
  const { data, error } = envelope.safeParse(json);
  return error === undefined ? (data as Message) : `wrote a malformed message (${problemOf(error)}): ${excerpt(line)}`;
}

function notJson(line: string, complaint: string): string {
  if (!line.trimStart().startsWith('{'))
    return `wrote ${JSON.stringify(excerpt(line))} to its standard output, which is for messages only, one JSON object a line; logs go to standard error`;
  const seam = endOfObject(line);
  const first = line.slice(0, seam);
  const rest = line.slice(seam);
  if (!/^\s*\{/.test(rest) || typeof parseMessage(first) === 'string')
    return `wrote a line that is not JSON (${complaint}): ${bothEnds(line)}`;
  const around = `…${first.slice(-SHOWN_CHARS / 2)}${rest.slice(0, SHOWN_CHARS / 2)}…`;
  return `wrote two messages on one line: ${around}; write each message and its newline at once, and under a lock if there are threads`;
}

/** The position after the brace that closes the line's first object; the line's length if there is none. */
function endOfObject(line: string): number {
  let depth = 0;
  for (const { 0: token, index } of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g)) {
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) return index + 1;
  }
  return line.length;
}

const bothEnds = (text: string): string =>
  text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS / 2)} … ${text.slice(-SHOWN_CHARS / 2)}` : text;

export function problemOf({ issues: [issue] }: z.ZodError): string {
  const problem = issue?.message.replace('Invalid input: ', '').replace('received undefined', 'but it is missing');
  return issue?.path.length ? `"${issue.path.join('.')}": ${problem}` : `${problem}`;
}

export const excerpt = (text: string): string => (text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS)}…` : text);
