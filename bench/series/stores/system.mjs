/**
 * The system file that tells Ordeal how to start and call three small replicated stores, for bench/series/hunt.ts.
 * `--set store=DESIGN` is a correct one, and `--set store=DESIGN:BUG` has one subtle bug.
 */

import { connect } from './node.mjs';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default {
  name: 'small-stores',
  nodes: 3,
  options: {
    store: [
      'quorum',
      'quorum:repair-not-awaited',
      'quorum:agreement-ignores-writer',
      'quorum:sync-not-awaited',
      'leader',
      'leader:newest-by-sequence',
      'leader:inherited-not-stored',
      'leader:epoch-checked-per-key',
      'cached',
      'cached:late-copy-kept',
      'cached:writing-is-a-flag',
    ],
  },
  command({ id, nodes, port, addressOf, options }) {
    const [design, bug] = options.store.split(':');
    const addresses = nodes.map((node) => (node === id ? null : addressOf(node)));
    const settings = JSON.stringify({ nodeIndex: nodes.indexOf(id), port, addresses, bug });
    return { command: ['node', `./${design}.mjs`], environment: { SMALL_STORE: settings } };
  },
  client({ host, port }) {
    const { call, close } = connect(`${host}:${port}`, 10_000);
    return { read: (key) => call('read', key), write: (key, value) => call('write', key, value), close };
  },
};
