/**
 * The handshake on connections between hosted nodes, their clients and the network process. Its token identifies the
 * trial, because another trial may have used the same port a moment ago.
 */

import type { NodeId } from '../../../world.ts';

/** The first frame on every connection: identifies the sender and the intended receiver. */
export type Hello =
  | { readonly hello: 'client'; readonly token: string; readonly to: NodeId }
  | { readonly hello: 'peer'; readonly token: string; readonly from: NodeId; readonly to: NodeId }
  /** From a node to the network process: all frames that follow are for `to`. */
  | { readonly hello: 'link'; readonly token: string; readonly from: NodeId; readonly to: NodeId };

/** Parses a first frame; null unless it is a valid hello from this trial. */
export function parseHello(value: unknown, token: string): Hello | null {
  if (typeof value !== 'object' || value === null) return null;
  const { hello, token: receivedToken, from, to } = value as { [name: string]: unknown };
  if (receivedToken !== token || typeof to !== 'string') return null;
  if (hello === 'client') return { hello, token, to };
  if ((hello === 'peer' || hello === 'link') && typeof from === 'string') return { hello, token, from, to };
  return null;
}
