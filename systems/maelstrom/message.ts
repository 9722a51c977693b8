/**
 * Parses the messages of the Maelstrom protocol, one JSON object a line, and explains what is wrong with a malformed
 * line.
 */

import { z } from 'zod';
import { parseExactly } from '../../history/large-integers.ts';
import type { Json } from '../../history/operation.ts';

export interface MaelstromMessage {
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
}

export type MessageBody = { readonly [field: string]: Json | undefined };

/** Two of Maelstrom's error codes. */
export const KEY_DOES_NOT_EXIST = 20;
export const PRECONDITION_FAILED = 22;
const EXCERPT_CHARS = 120;

/** Nodes may send each other any body, so its fields are not checked here. */
const envelopeSchema = z.object({
  src: z.string(),
  dest: z.string(),
  body: z.unknown().refine((body) => body != null, 'it is missing'),
});

/** If the line is not a message, returns the rest of a sentence that begins with the node's name. */
export function parseMessage(line: string): MaelstromMessage | string {
  let json: Json;
  try {
    json = parseExactly(line);
  } catch (error) {
    return describeInvalidJson(line, (error as Error).message);
  }
  const { data, error } = envelopeSchema.safeParse(json);
  return error === undefined
    ? (data as MaelstromMessage)
    : `wrote a malformed message (${describeSchemaError(error)}): ${excerpt(line)}`;
}

function describeInvalidJson(line: string, parseError: string): string {
  if (!line.trimStart().startsWith('{'))
    return `wrote ${JSON.stringify(excerpt(line))} to its standard output, which is for messages only, one JSON object a line; logs go to standard error`;
  const boundary = findEndOfObject(line);
  const first = line.slice(0, boundary);
  const rest = line.slice(boundary);
  if (!/^\s*\{/.test(rest) || typeof parseMessage(first) === 'string')
    return `wrote a line that is not JSON (${parseError}): ${elideMiddle(line)}`;
  const around = `…${first.slice(-EXCERPT_CHARS / 2)}${rest.slice(0, EXCERPT_CHARS / 2)}…`;
  return `wrote two messages on one line: ${around}; write each message and its newline at once, and under a lock if there are threads`;
}

/** The position after the brace that closes the line's first object; the line's length if there is none. */
function findEndOfObject(line: string): number {
  let depth = 0;
  // Matches braces, and whole strings so that the braces inside them are skipped.
  for (const { 0: token, index } of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g)) {
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) return index + 1;
  }
  return line.length;
}

const elideMiddle = (text: string): string =>
  text.length > EXCERPT_CHARS ? `${text.slice(0, EXCERPT_CHARS / 2)} … ${text.slice(-EXCERPT_CHARS / 2)}` : text;

export function describeSchemaError({ issues: [issue] }: z.ZodError): string {
  const problem = issue?.message.replace('Invalid input: ', '').replace('received undefined', 'but it is missing');
  return issue?.path.length ? `"${issue.path.join('.')}": ${problem}` : `${problem}`;
}

export const excerpt = (text: string): string =>
  text.length > EXCERPT_CHARS ? `${text.slice(0, EXCERPT_CHARS)}…` : text;
