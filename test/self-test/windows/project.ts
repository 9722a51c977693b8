/** A user's folder with the C server of the lives, whose checkpoint may be unsafe between two of its calls. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const SERVER_SOURCE = fileURLToPath(new URL('../lives/server/server.c', import.meta.url));

/** Has the option `flaw`, whose default is the mended twin. */
const formatSystemFile = (flaw: string, logBytes: number | null): string => `
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
const MODE = '${logBytes === null ? 'compact-at-start' : 'quiet'}';
export default {
  name: 'checkpoints',
  nodes: 1,
  failoverMs: 0,
  options: { flaw: ['none', '${flaw}'] },
  command: ({ port, options }) => ['./server', port, 'snapshot', 1e9, ${logBytes ?? 1e9}, options.flaw, MODE],
  client({ host, port }) {
    const call = async (line) => JSON.parse(await text(connect(port, host).end(line + '\\n')));
    return { read: (key) => call(key), write: (key, value) => call(key + ' ' + JSON.stringify(value)) };
  },
};`;

/** The server takes a checkpoint after `logBytes` of log, or with null at each start. Returns the system file. */
export function writeServerProject(folder: string, logBytes: number | null, flaw = 'checkpoint-loses'): string {
  mkdirSync(folder, { recursive: true });
  execFileSync('cc', [SERVER_SOURCE, '-o', join(folder, 'server')]);
  writeFileSync(join(folder, 'package.json'), '{}');
  writeFileSync(join(folder, 'ordeal.yaml'), 'system: ./system.mjs\n');
  writeFileSync(join(folder, 'system.mjs'), formatSystemFile(flaw, logBytes));
  return join(folder, 'system.mjs');
}
