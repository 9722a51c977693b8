/** Explains why a node did not become ready, if it listens elsewhere than its description says. */

export interface Listener {
  readonly port: number;
  /** It cannot be reached by clients: the node is a host of its own, and this is its loopback. */
  readonly isHidden: boolean;
}

/** Returns a clause to append, or nothing. Clients use the first of `declaredPorts`. */
export function describeMisplacedListeners(listeners: readonly Listener[], declaredPorts: readonly number[]): string {
  const [clientPort] = declaredPorts;
  const forClients = listeners.filter(({ port }) => port === clientPort);
  if (forClients.length > 0 && forClients.every(({ isHidden }) => isHidden))
    return `; it listens there only on its loopback, which other hosts cannot reach: use 0.0.0.0 or its "host"`;
  const unexpected = new Set(listeners.map(({ port }) => port).filter((port) => !declaredPorts.includes(port)));
  return unexpected.size === 0 ? '' : `; it listens on port ${[...unexpected].join(' and ')}`;
}
