/** The system file of server.c. The server gets the version of its code as arguments, so it is compiled only once. */

import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { defineSystem } from 'ordeal';
import type { StoreSettings } from '../code.ts';

/** project.ts writes this at the top of the compiled file. */
declare const SETTINGS: StoreSettings;

/** Only a hunt gets as far as 'later', by waiting or with large values. */
const SECONDS = { soon: 3, later: 50, 'out of reach': 1e9 };
const BYTES = { soon: SETTINGS.unrelatedKill === 'in a timer' ? 1000 : 200, later: 1e6, 'out of reach': 1e9 };

const { flaw, isRenamed, isStripped, trigger, unrelatedKill, needsOwnHost, first } = SETTINGS;
const checkpoint = flaw.startsWith('checkpoint-') ? SETTINGS.checkpoint : 'out of reach';
const args = [
  isRenamed ? 'image' : isStripped ? 'table' : 'snapshot',
  SECONDS[trigger === 'time' ? checkpoint : 'out of reach'],
  BYTES[trigger === 'requests' ? checkpoint : 'out of reach'],
  first?.kind ?? 'none',
  unrelatedKill === 'in a timer' ? 'statistics' : 'quiet',
];

export default defineSystem({
  name: 'checkpoints',
  nodes: 1,
  failoverMs: 0,
  // An early crash must be confirmed as fixed even without this.
  ...(flaw.startsWith('server-aborts-') && { hasCheckpoints: false }),
  command: ({ id, port }) => ['./server', port, ...args, ...(needsOwnHost ? [id] : [])],
  client({ host, port }) {
    const call = async (line: string) => JSON.parse(await text(connect(port, host).end(`${line}\n`)));
    return { read: (key) => call(key), write: (key, value) => call(`${key} ${JSON.stringify(value)}`) };
  },
});
