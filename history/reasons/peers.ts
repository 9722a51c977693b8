/** What a verdict, a hunt and a report say of nodes that did not talk to each other. */

import { joinWithAnd } from '../../runtime/text.ts';

/** The one line that helps all nodes that the proxies cannot link. It suits every kind of description. */
export const ADD_NAMESPACES =
  "add `network: namespaces` to ordeal.yaml (or `network: 'namespaces',` to the system file)";

/** The second way, for nodes that exchange the addresses of their TCP ports. */
export const OR_SHARE_ADDRESSES = 'Or, for TCP, let each node advertise its `sharedAddress`';

export const NO_PEER_CONNECTED =
  `no peer connected through the proxies. If nodes find each other or use UDP, ${ADD_NAMESPACES}. ` +
  `${OR_SHARE_ADDRESSES}. If they never talk, use --faults partition:clients`;

export const INDEPENDENT_NODES = "the nodes do not talk to each other, so network faults act on the clients' links";

export const describeNeverConnected = (nodes: readonly string[]): string =>
  `${joinWithAnd(nodes)} exchanged nothing with any other node`;
