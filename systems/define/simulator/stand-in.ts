/** The running system that a trial uses in place of the agent's. agent/serve.ts is the other side. */

import type { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { ClientAnswer, Connection, RunningSystem } from '../../running-system.ts';
import type { AnySystem } from '../system.ts';
import { listAdminAbilities } from '../user-operator.ts';
import type { Knowledge, Started, ToAgent } from './protocol.ts';

/** Gives the agent's texts real paths, and masks secrets that it does not know. */
export type Readable = <T>(data: T) => T;

/** Begins to listen at once. Call the result when the agent has started the system. */
export function standIn(agent: ToAgent, system: AnySystem, world: ServerWorld, readable: Readable) {
  let known: Knowledge = { nodes: {}, unfinishedChange: null };
  let connections = 0;
  let troubles = 0;
  agent.offer({
    knows(knowledge) {
      known = knowledge;
    },
  });
  return ({ operations, version }: Started): RunningSystem => ({
    world,
    provesService: false,
    version: version && readable(version),
    operations: new Set(Object.keys(operations)),
    placeOf: (operation) => readable(operations[operation] ?? null) ?? undefined,
    operator: {
      usesHooks: true,
      abilities: listAdminAbilities(system),
      status: (node) => known.nodes[node]?.status ?? null,
      groupOf: (node) => known.nodes[node]?.group ?? '',
      mayLead: (node) => known.nodes[node]?.mayLead ?? false,
      unfinishedChange: () => readable(known.unfinishedChange),
      ask: (node, order, timeoutNs, done) => agent.call('ask', node, order, timeoutNs, (told) => done(readable(told))),
    },
    connect({ client, process, home }) {
      agent.call('connect', { client, process, home });
      return connectionOf(agent, connections++, readable);
    },
    clientLinks: {
      inject(nodes, trouble) {
        const number = troubles++;
        agent.call('trouble', nodes, trouble);
        return (ended) => agent.call('endTrouble', number, ended);
      },
    },
    ownFaults: { inject: (...given) => agent.call('inject', ...given) },
    examine: (nodes, done) => agent.call('examine', nodes, (seen) => done(readable(seen))),
    afterHealing: (done) => agent.call('afterHealing', done),
    ...(known.clientRestarts !== undefined && { clientRestarts: () => known.clientRestarts ?? 0 }),
    ...(known.seemIndependent !== undefined && {
      seemIndependent: () => known.seemIndependent === true && world.nodesOnlyAccept(),
    }),
  });
}

/** The agent hears of an operation after its call is recorded, and answers before its end is. */
function connectionOf(agent: ToAgent, number: number, readable: Readable): Connection {
  const told = (answer: ClientAnswer): ClientAnswer =>
    answer.error ? { ...answer, ...readable({ error: answer.error, place: answer.place }) } : answer;
  return {
    open: (timeoutNs, done) => agent.call('open', number, timeoutNs, done),
    invoke: (operation, timeoutNs, done) =>
      agent.call('invoke', number, operation, timeoutNs, (answer) => done(told(answer))),
    close: () => agent.call('close', number),
  };
}
