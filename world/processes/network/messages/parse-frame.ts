/** Reads the type, term and content of a message between nodes, for the journal and for filters by type. */

import { parseExactly } from '../../../../history/large-integers.ts';
import type { Json } from '../../../../history/operation.ts';
import type { PeerFrame } from '../../../hosted-node.ts';

/** Parses a hosted node's frame or a Maelstrom envelope with a `body`. Either may have been truncated. */
export function parseFrame(text: string): PeerFrame {
  const type = /"type":\s*"([^"]*)"/.exec(text)?.[1] ?? 'message';
  try {
    const frame = parseExactly(text) as unknown as PeerFrame & { readonly body?: { readonly [name: string]: Json } };
    const { body } = frame;
    return body === undefined
      ? frame
      : { type: typeof body.type === 'string' ? body.type : type, term: 0, message: body };
  } catch {
    return { type, term: Number(/"term":\s*([1-9]\d{0,14})/.exec(text)?.[1] ?? 0), message: text };
  }
}
