import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchDirectory } from '../history/scratch.ts';
import { LISTENER_URL } from './listener.ts';

/** Returns a project whose store misbehaves in one trial, counted from 1. */
export function lapsingProject(lapse: 'none' | 'wrong' | 'outage', inTrial = 1): string {
  const folder = scratchDirectory();
  copyFileSync(new URL('lapsing-store.mjs', import.meta.url), join(folder, 'store.mjs'));
  writeFileSync(join(folder, 'plan'), JSON.stringify({ url: LISTENER_URL, lapse, inTrial }));
  writeFileSync(join(folder, 'ordeal.yaml'), 'system: ./store.mjs\n');
  return folder;
}
