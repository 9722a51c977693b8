// n1 orders the writes and passes them on. Every node answers reads from its own copy.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'cut-off',
  nodes: 3,
  options: { flaw: ['none', 'cut-off', 'deaf', 'islands'] },
  operations: ['read', 'write', 'echo'],
  start(host) {
    const { flaw } = host.options;
    const [values, waiting] = [new Map(), new Map()];
    let asked = 0;
    const apply = ({ f, key, value }) => (f === 'read' ? (values.get(key) ?? null) : void values.set(key, value));
    return {
      message(from, { id, operation, result }) {
        if (operation === undefined) waiting.get(id)?.ok(result);
        else host.send(from, { id, result: apply(operation) ?? null });
      },
      request(operation, reply) {
        if (operation.f === 'echo') return reply.ok(operation.value);
        if (host.id === 'n1' || flaw === 'islands') return reply.ok(apply(operation));
        if (flaw === 'deaf') return;
        // After a while, n3 is on its own: its writes hang, and it answers reads from nothing.
        if (flaw === 'cut-off' && host.id === 'n3' && asked > 10 && (operation.f === 'write' || waiting.has('hangs'))) {
          waiting.set('hangs', reply);
          return operation.f === 'read' ? reply.ok(null) : undefined;
        }
        waiting.set(++asked, reply);
        host.send('n1', { id: asked, operation });
      },
    };
  },
});
