/** Begins and ends a trial on a cluster that somebody else runs. */

import { because, ReasonError } from '../../history/reasons/reason.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { maskSecrets } from '../../runtime/secrets.ts';
import { refusesConnections } from '../../world/processes/supervisor/readiness.ts';
import { RemoteWorld } from '../../world/remote/world.ts';
import { hostAndPort, addressOf as parsed } from '../address.ts';
import type { SystemObserver } from '../running-system.ts';
import type { Common, StartedNodes } from './started-nodes.ts';
import { step } from './step.ts';
import type { AnySystem, Node } from './system.ts';

export async function useExistingCluster(
  system: AnySystem,
  urls: readonly string[],
  common: Common,
  observer: SystemObserver,
  startMs?: number,
): Promise<StartedNodes> {
  const places = urls.map((url, at) => {
    const { host, port } = parsed(url);
    return { id: `n${at + 1}`, host, port, url };
  });
  const addressOf = (id: string): string => {
    const place = places.find((one) => one.id === id);
    return place === undefined ? '' : hostAndPort(place);
  };
  const ids = places.map(({ id }) => id);
  const nodes = places.map((place, at): Node => {
    const peers = ids.filter((id) => id !== place.id).map(addressOf);
    const ports = { main: place.port };
    return {
      ...place,
      nodes: ids,
      role: '',
      number: at + 1,
      roles: {},
      ports,
      peers,
      addressOf,
      addressesOf: () => [],
      sharedAddress: addressOf,
      output: '',
      directory: '',
      firstStart: false,
      ...common,
    };
  });
  await expectListener(nodes);
  const world = new RemoteWorld(system, nodes, observer, startMs);
  const left = `keys or tables whose names begin with ${common.trial} may be left at ${nodes.map(hostAndPort).join(', ')}`;
  const warnAtExit = (): void => warn(`the trial ended without cleaning up; ${left}`);
  process.once('exit', warnAtExit);
  const stop = async (wasUsed = true): Promise<void> => {
    try {
      await step(system.name, 'cleanUp', async () => system.cleanUp?.({ nodes, urls, options: common.options }));
    } catch (error) {
      // A failed clean-up does not affect the verdict.
      const text = `${(error as Error).message}; ${left}`;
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
async function expectListener(nodes: readonly Node[]): Promise<void> {
  const refused = await Promise.all(
    nodes.map(({ host, port }) => host !== '' && port > 0 && refusesConnections(host, port)),
  );
  if (refused.includes(false)) return;
  throw new ReasonError(because('nothing-listens', { addresses: nodes.map(hostAndPort).join(' or ') }));
}
