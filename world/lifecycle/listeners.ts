/** Explains why a node did not become ready, if it listens elsewhere than its description says. */

export interface Listener {
  readonly port: number;
  readonly isLoopback: boolean;
}

/** Returns a clause to append, or nothing. Clients use the first of `declaredPorts`. */
export function describeMisplacedListeners(
  listeners: readonly Listener[],
  declaredPorts: readonly number[],
  hasOwnHost: boolean,
): string {
  const forClients = listeners.filter(({ port }) => port === declaredPorts[0]);
  if (forClients.length > 0)
    return hasOwnHost && forClients.every(({ isLoopback }) => isLoopback)
      ? '; it listens there only on its loopback, which other hosts cannot reach: use 0.0.0.0 or its "host"'
      : '';
  const ports = [...new Set(listeners.map(({ port }) => port))].filter((port) => !declaredPorts.includes(port));
  if (ports.length === 0) return '';
  const remedy = hasOwnHost ? `: say so, as in \`ports: { client: ${Math.min(...ports)} }\`` : '';
  return `; it listens on port ${ports.join(' and ')}${remedy}`;
}
