/** LMDB with plain writes, or with a writable map of 64 GB. `--set syncs=off` makes it unsafe. */

import { describeHost } from './host.mjs';

export default { ...describeHost('lmdb', ['plain', 'mapped']), limits: { keyBytes: 511 } };
