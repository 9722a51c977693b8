/**
 * Attaches a trial to a cluster that is already running (the `urls` of a system file). It checks that some node
 * listens, and calls the file's `cleanUp` when the trial ends.
 */

import { because, ReasonError } from '../../history/reasons/reason.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';
import { refusesConnections } from '../../world/processes/supervisor/readiness.ts';
import { RemoteWorld } from '../../world/remote/world.ts';
import { formatHostAndPort, parseAddress } from '../address.ts';
import type { SystemObserver } from '../running-system.ts';
import type { SharedNodeFields, StartedNodes } from './started-nodes.ts';
import { runUserFunction } from './step.ts';
import type { AnySystem, Node } from './system.ts';

export async function useExistingCluster(
  system: AnySystem,
  urls: readonly string[],
  sharedFields: SharedNodeFields,
  observer: SystemObserver,
  startMs?: number,
): Promise<StartedNodes> {
  const endpoints = urls.map((url, index) => {
    const { host, port } = parseAddress(url);
    return { id: `n${index + 1}`, host, port, url };
  });
  const addressOf = (id: string): string => {
    const endpoint = endpoints.find((candidate) => candidate.id === id);
    return endpoint === undefined ? '' : formatHostAndPort(endpoint);
  };
  const ids = endpoints.map(({ id }) => id);
  const nodes = endpoints.map((endpoint, index): Node => {
    const peers = ids.filter((id) => id !== endpoint.id).map(addressOf);
    const ports = { main: endpoint.port };
    return {
      ...endpoint,
      nodes: ids,
      role: '',
      number: index + 1,
      roles: {},
      ports,
      peers,
      addressOf,
      addressesOf: () => [],
      sharedAddress: addressOf,
      output: '',
      directory: '',
      firstStart: false,
      ...sharedFields,
    };
  });
  await requireListener(nodes);
  const world = new RemoteWorld(system, nodes, observer, startMs);
  const leftoverWarning = `keys or tables whose names begin with ${sharedFields.trial} may be left at ${nodes.map(formatHostAndPort).join(', ')}`;
  const warnAtExit = (): void => warn(`the trial ended without cleaning up; ${leftoverWarning}`);
  process.once('exit', warnAtExit);
  const stop = async (wasUsed = true): Promise<void> => {
    try {
      await runUserFunction(system.name, 'cleanUp', async () =>
        system.cleanUp?.({ nodes, urls, options: sharedFields.options }),
      );
    } catch (error) {
      // A failed clean-up does not affect the verdict.
      const text = `${(error as Error).message}; ${leftoverWarning}`;
      observer.logLine({ at: world.clock.now(), node: 'n1', level: 'warn', text });
      if (wasUsed) warn(text);
    }
    process.off('exit', warnAtExit);
    world.stop();
  };
  return { world, nodes, stop };
}

export function warn(text: string): void {
  console.error(`ordeal: ${escapeInvisible(maskSecrets(text))}`);
}

/** At least one node of an external cluster must be up. Otherwise rejects with an Error that lists the addresses. */
async function requireListener(nodes: readonly Node[]): Promise<void> {
  const refused = await Promise.all(
    nodes.map(({ host, port }) => host !== '' && port > 0 && refusesConnections(host, port)),
  );
  if (refused.includes(false)) return;
  throw new ReasonError(because('nothing-listens', { addresses: nodes.map(formatHostAndPort).join(' or ') }));
}
