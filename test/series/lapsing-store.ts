import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { scratchDirectory } from '../history/scratch.ts';

// Several test files may share this process, so none of them closes the listener.
const listener = createServer((socket) => socket.destroy()).unref();
await once(listener.listen(0, '127.0.0.1'), 'listening');

/** Returns a project whose store misbehaves in one trial, counted from 1. */
export function lapsingProject(lapse: 'none' | 'wrong' | 'outage', inTrial = 1): string {
  const folder = scratchDirectory();
  const url = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  copyFileSync(new URL('lapsing-store.mjs', import.meta.url), join(folder, 'store.mjs'));
  writeFileSync(join(folder, 'plan'), JSON.stringify({ url, lapse, inTrial }));
  writeFileSync(join(folder, 'ordeal.yaml'), 'system: ./store.mjs\n');
  return folder;
}
