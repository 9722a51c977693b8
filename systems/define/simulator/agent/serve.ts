/**
 * Serves the simulator's calls to the running system, inside the agent (the simulated process that runs a system file).
 * The trial reads some state synchronously, such as who leads, so that state is pushed to the simulator whenever it
 * changes. ../system-proxy.ts is the other end of the channel.
 */

import type { Done } from '../../../../world/world.ts';
import type { Connection } from '../../../running-system.ts';
import type { Adapter } from '../../adapter.ts';
import type { NodeControl } from '../../started-nodes.ts';
import type { AgentStartResult, AgentState, ChannelToSimulator } from '../protocol.ts';

type Running = Adapter<NodeControl>['running'];

export function serveSystem(
  simulator: ChannelToSimulator,
  running: Running,
  reportCall: (location: string) => void,
): AgentStartResult {
  const { operator, clientLinks, ownFaults, examine, afterHealing, version } = running;
  const operations = Object.fromEntries(
    [...running.operations].map((name) => [name, running.locateClientMethod?.(name) ?? null]),
  );
  const connections: Connection[] = [];
  const linkFaultHealers: (((ended: Done<number>) => void) | undefined)[] = [];
  let lastPushedJson = '';
  const pushStateIfChanged = (): void => {
    const state = snapshotState(running);
    const text = JSON.stringify(state);
    if (text !== lastPushedJson) simulator.call('knows', state);
    lastPushedJson = text;
  };
  const withStatePush =
    <Result>(done: Done<Result>): Done<Result> =>
    (result) => {
      pushStateIfChanged();
      done(result);
    };
  operator.onChange = pushStateIfChanged;
  pushStateIfChanged();
  simulator.register({
    connect: (identity) => connections.push(running.connect(identity)),
    open: (connection, timeoutNs, done) => connections[connection]?.open(timeoutNs, done),
    invoke(connection, operation, timeoutNs, done) {
      const location = operations[operation.f];
      if (location) reportCall(location);
      connections[connection]?.invoke(operation, timeoutNs, withStatePush(done));
    },
    close: (connection) => connections[connection]?.close(),
    ask: (node, order, timeoutNs, done) => operator.ask(node, order, timeoutNs, withStatePush(done)),
    pollEvery: (intervalMs) => operator.pollEvery(intervalMs),
    finishPolls: (timeoutNs, done) => operator.finishPolls(timeoutNs, done),
    trouble: (nodes, linkFault) => linkFaultHealers.push(clientLinks?.inject(nodes, linkFault)),
    endTrouble: (faultNumber, ended) => linkFaultHealers[faultNumber]?.(ended),
    inject: (...args) => ownFaults?.inject(...args),
    examine: (nodes, done) => examine?.(nodes, withStatePush(done)),
    afterHealing: (done) => afterHealing?.(done),
  });
  return { operations, version };
}

function snapshotState({ world, operator, clientRestarts, seemIndependent }: Running): AgentState {
  const snapshotNode = (id: string) => ({
    status: operator.status(id),
    group: operator.groupOf(id),
    mayLead: operator.mayLead(id),
  });
  return {
    nodes: Object.fromEntries(world.nodes.map((id) => [id, snapshotNode(id)])),
    unfinishedChange: operator.unfinishedChange(),
    clientRestarts: clientRestarts?.(),
    seemIndependent: seemIndependent?.(),
  };
}
