/**
 * Entry point of the network process: `node network.cjs <NetworkConfig as JSON>`. It sets up the network
 * between the nodes and applies the faults' link rules. After a trial with proxies, it can serve another.
 */

import type { NodeId } from '../../world.ts';
import { createTrialClock } from '../trial-clock.ts';
import { Namespaces } from './bytes/namespaces.ts';
import { Proxies } from './bytes/proxies.ts';
import type { FromNetwork, NetworkBackend, NetworkConfig, ToNetwork } from './control.ts';
import { Relay } from './messages/relay.ts';
import { type GuardedTrial, guardTrial } from './watchdog.ts';

function sendToTrial(message: FromNetwork): void {
  if (process.connected) process.send?.(message);
}

function openNetwork(config: NetworkConfig): GuardedTrial & { readonly network: NetworkBackend } {
  const processes = new Map<number, NodeId>();
  const network: NetworkBackend =
    config.links === 'messages'
      ? new Relay(config)
      : config.links === 'namespaces'
        ? new Namespaces(config)
        : new Proxies(config, processes, createTrialClock(config.origin).now, (reason) =>
            sendToTrial({ type: 'bypass', reason }),
          );
  void network.listen().then((addresses) => sendToTrial({ type: 'listening', addresses }));
  return { network, processes, token: config.token };
}

// If the trial's process dies, this one kills the nodes' processes, which 'watch' messages register.
guardTrial(() => trial);
let trial = openNetwork(JSON.parse(process.argv[2] ?? '') as NetworkConfig);

process.on('message', async (message: ToNetwork) => {
  const { network, processes } = trial;
  switch (message.type) {
    case 'open':
      trial = openNetwork(message.config);
      break;
    case 'close':
      processes.clear();
      await network.close?.();
      sendToTrial({ type: 'ack', id: message.id });
      break;
    case 'watch':
      processes.set(message.pid, message.node);
      break;
    case 'unwatch':
      processes.delete(message.pid);
      break;
    case 'node-port':
      network.setPort?.(message.node, message.port);
      break;
    case 'links':
      await network.setRules(message.rules);
      sendToTrial({ type: 'ack', id: message.id });
      break;
    case 'add-filter': {
      const { filterId, filter } = message;
      network.addFilter?.(filterId, filter, (match) => sendToTrial({ type: 'first-match', filterId, match }));
      break;
    }
    case 'remove-filter':
      sendToTrial({ type: 'ack', id: message.id, filtered: network.removeFilter?.(message.filterId) });
      break;
    case 'counts': {
      const counts = await network.counts();
      sendToTrial({ type: 'ack', id: message.id, counts, unwatchedNodes: network.listUnwatchedNodes?.() });
      break;
    }
  }
});
