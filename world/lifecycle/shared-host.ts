/** Recognises a start that failed because the nodes expect other hosts than they have, and says what to do. */

import { ADD_NAMESPACES } from '../../history/reasons/peers.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import type { Addresses } from '../processes/network/control.ts';

/** As the C libraries, Go, Java, Node and Erlang put it. */
const PORT_IN_USE = /address (?:already )?in use|EADDRINUSE|AddrInUse/i;
const UNKNOWN_HOST =
  /name or service not known|failure in name resolution|name does not resolve|nodename nor servname|no such host|\blookup \S+ on \S+:53|UnknownHostException|UnresolvedAddressException|\bENOTFOUND\b|\bEAI_AGAIN\b|\bnxdomain\b|(?:could not|cannot|can't|failed to|unable to) (?:resolve|translate) (?:\w+ )?host/i;

/** Undefined if the nodes' output shows no such problem. */
export function adviseOwnHosts({ nodes }: Addresses, output: readonly string[]): string | undefined {
  const hosts = Object.values(nodes).map(({ host }) => host);
  if (hosts.length < 2) return undefined;
  const hasUnknownName = output.some((line) => UNKNOWN_HOST.test(line));
  if (new Set(hosts).size > 1)
    return hasUnknownName ? `a host name did not resolve: the hosts are ${Object.keys(nodes).join(', ')}` : undefined;
  if (output.some((line) => PORT_IN_USE.test(line)))
    return `a port was in use: if all nodes need the same port, ${ADD_NAMESPACES}`;
  if (hasUnknownName) return `a host name did not resolve: if the nodes call each other by name, ${ADD_NAMESPACES}`;
  return undefined;
}

export const advisesOwnHosts = ({ code, data }: Reason): boolean =>
  (code === 'program-exited' || code === 'node-not-ready') && data.advice !== undefined;
