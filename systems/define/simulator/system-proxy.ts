/**
 * The `RunningSystem` that a simulated trial uses for a system file. The real one lives in the agent, a simulated Node
 * process. This proxy forwards calls to it, and answers synchronous queries from the state that the agent last pushed.
 * agent/serve.ts is the other end of the channel.
 */

import type { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { ClientAnswer, CompletedSetUp, Connection, RunningSystem } from '../../running-system.ts';
import type { AnySystem } from '../system.ts';
import { listAdminAbilities } from '../user-operator.ts';
import type { AgentStartResult, AgentState, ChannelToAgent } from './protocol.ts';

/** Replaces virtual paths by real ones in the agent's texts. */
export type SanitizeTexts = <T>(data: T) => T;

/**
 * Subscribes to the agent's state at once. The returned function builds the proxy, once the agent has started the
 * system.
 */
export function prepareSystemProxy(
  agent: ChannelToAgent,
  system: AnySystem,
  world: ServerWorld,
  sanitize: SanitizeTexts,
  earlier?: CompletedSetUp,
) {
  let agentState: AgentState = {
    nodes: {},
    unfinishedChange: null,
    ...(earlier?.hasClientProgram && { clientRestarts: { restarts: 0, crashes: 0 } }),
    ...(earlier?.areNodesIndependent && { seemIndependent: true }),
  };
  let connectionCount = 0;
  let linkFaultCount = 0;
  agent.register({
    knows(state) {
      agentState = state;
    },
  });
  return ({ operations, version }: AgentStartResult): RunningSystem => ({
    world,
    connectingProvesService: false,
    version: version && sanitize(version),
    operations: new Set(Object.keys(operations)),
    locateClientMethod: (operation) => sanitize(operations[operation] ?? null) ?? undefined,
    operator: {
      usesHooks: true,
      abilities: listAdminAbilities(system),
      status: (node) => agentState.nodes[node]?.status ?? null,
      groupOf: (node) => agentState.nodes[node]?.group ?? '',
      mayLead: (node) => agentState.nodes[node]?.mayLead ?? false,
      unfinishedChange: () => sanitize(agentState.unfinishedChange),
      pollEvery: (intervalMs) => agent.call('pollEvery', intervalMs),
      finishPolls: (timeoutNs, done) => agent.call('finishPolls', timeoutNs, done),
      ask: (node, order, timeoutNs, done) =>
        agent.call('ask', node, order, timeoutNs, (result) => done(sanitize(result))),
    },
    connect({ client, process, home }) {
      agent.call('connect', { client, process, home });
      return createConnectionProxy(agent, connectionCount++, sanitize);
    },
    clientLinks: {
      inject(nodes, linkFault) {
        const faultNumber = linkFaultCount++;
        agent.call('trouble', nodes, linkFault);
        return (ended) => agent.call('endTrouble', faultNumber, ended);
      },
    },
    ownFaults: { inject: (...args) => agent.call('inject', ...args) },
    examine: (nodes, done) => agent.call('examine', nodes, (observations) => done(sanitize(observations))),
    afterHealing: (done) => agent.call('afterHealing', done),
    ...(agentState.clientRestarts !== undefined && {
      clientRestarts: () => agentState.clientRestarts ?? { restarts: 0, crashes: 0 },
    }),
    ...(agentState.seemIndependent !== undefined && {
      seemIndependent: () => agentState.seemIndependent === true && world.nodesOnlyAccept(),
    }),
  });
}

/**
 * The agent receives an operation after its invocation is recorded, and answers before its completion is, so the
 * recorded interval contains the real one.
 */
function createConnectionProxy(agent: ChannelToAgent, connectionNumber: number, sanitize: SanitizeTexts): Connection {
  const sanitizeAnswer = (answer: ClientAnswer): ClientAnswer =>
    answer.error ? { ...answer, ...sanitize({ error: answer.error, place: answer.place }) } : answer;
  return {
    open: (timeoutNs, done) => agent.call('open', connectionNumber, timeoutNs, done),
    invoke: (operation, timeoutNs, done) =>
      agent.call('invoke', connectionNumber, operation, timeoutNs, (answer) => done(sanitizeAnswer(answer))),
    close: () => agent.call('close', connectionNumber),
  };
}
