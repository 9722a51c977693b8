/** What a verdict, a hunt and a report say of nodes that did not talk to each other. */

import { joinWithAnd } from '../../runtime/text.ts';

export const NO_PEER_CONNECTED =
  'no peer connected: nodes must reach each other over TCP, at the addresses in "peers"; for UDP, use --network namespaces; if they are not meant to talk, use --faults partition:clients';

export const INDEPENDENT_NODES = "the nodes do not talk to each other, so network faults act on the clients' links";

export const describeNeverConnected = (nodes: readonly string[]): string =>
  `${joinWithAnd(nodes)} exchanged nothing with any other node`;
