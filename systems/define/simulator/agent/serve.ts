/** Offers the running system to the simulator. ../stand-in.ts is the other side. */

import type { Done } from '../../../../world/world.ts';
import type { Connection } from '../../../running-system.ts';
import type { Adapter } from '../../adapter.ts';
import type { NodeControl } from '../../started-nodes.ts';
import type { Knowledge, Started, ToSimulator } from '../protocol.ts';

type Running = Adapter<NodeControl>['running'];

export function serve(simulator: ToSimulator, running: Running, calling: (place: string) => void): Started {
  const { operator, clientLinks, ownFaults, examine, afterHealing, version } = running;
  const operations = Object.fromEntries([...running.operations].map((name) => [name, running.placeOf?.(name) ?? null]));
  const connections: Connection[] = [];
  const troubles: (((ended: Done<number>) => void) | undefined)[] = [];
  let told = '';
  const tellChanges = (): void => {
    const knowledge = knowledgeOf(running);
    const text = JSON.stringify(knowledge);
    if (text !== told) simulator.call('knows', knowledge);
    told = text;
  };
  const afterChanges =
    <Result>(done: Done<Result>): Done<Result> =>
    (result) => {
      tellChanges();
      done(result);
    };
  operator.onChange = tellChanges;
  tellChanges();
  simulator.offer({
    connect: (identity) => connections.push(running.connect(identity)),
    open: (connection, timeoutNs, done) => connections[connection]?.open(timeoutNs, done),
    invoke(connection, operation, timeoutNs, done) {
      const place = operations[operation.f];
      if (place) calling(place);
      connections[connection]?.invoke(operation, timeoutNs, afterChanges(done));
    },
    close: (connection) => connections[connection]?.close(),
    ask: (node, order, timeoutNs, done) => operator.ask(node, order, timeoutNs, afterChanges(done)),
    trouble: (nodes, trouble) => troubles.push(clientLinks?.inject(nodes, trouble)),
    endTrouble: (trouble, ended) => troubles[trouble]?.(ended),
    inject: (...given) => ownFaults?.inject(...given),
    examine: (nodes, done) => examine?.(nodes, afterChanges(done)),
    afterHealing: (done) => afterHealing?.(done),
  });
  return { operations, version };
}

function knowledgeOf({ world, operator, clientRestarts, seemIndependent }: Running): Knowledge {
  const of = (id: string) => ({
    status: operator.status(id),
    group: operator.groupOf(id),
    mayLead: operator.mayLead(id),
  });
  return {
    nodes: Object.fromEntries(world.nodes.map((id) => [id, of(id)])),
    unfinishedChange: operator.unfinishedChange(),
    clientRestarts: clientRestarts?.(),
    seemIndependent: seemIndependent?.(),
  };
}
