// One node whose leases expire after 20 ms, and that refuses every third request.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'leases',
  nodes: 1,
  options: {
    flaw: ['none', 'forgets-tokens', 'stops-granting', 'grants-all', 'expires-early'],
    tokens: true,
    refusal: ['false', 'not-done'],
  },
  operations: ['acquire', 'release'],
  start(host) {
    const { flaw, refusal, tokens } = host.options;
    const heldUntil = new Map();
    let [requests, token] = [0, 0];
    return {
      request({ f, key }, reply) {
        if (f === 'release') return reply.ok(false);
        requests++;
        if (flaw === 'forgets-tokens' && requests === 100) token = 0;
        const isRefused = requests % 3 === 0 || (flaw === 'stops-granting' && requests > 100);
        if (flaw !== 'grants-all' && (isRefused || host.now() < (heldUntil.get(key) ?? -Infinity)))
          return refusal === 'false' ? reply.ok(false) : reply.notDone('no quorum');
        heldUntil.set(key, host.now() + (flaw === 'expires-early' ? 10e6 : 20e6));
        reply.ok(tokens ? ++token : true);
      },
    };
  },
});
