/** SQLite in WAL mode, with a rollback journal, or in WAL mode with mapped reads. `--set syncs=off` makes it unsafe. */

import { call, describeHost } from './host.mjs';

export default {
  ...describeHost('sqlite', ['wal', 'journal', 'mapped']),
  admin: { compact: (node) => call(node, 'compact') },
};
