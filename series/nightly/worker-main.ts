/**
 * The child process that runs a night's items in sequence. If the parent dies, even by SIGKILL, the IPC channel closes and this process
 * exits, along with the nodes it started.
 */

import { openStore, type Store } from '../../history/store/store.ts';
import { endWithParent } from '../../runtime/end-with-parent.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { type Hunters, startHunters } from '../hunt/hunt.ts';
import { doItem } from './do-item.ts';
import type { FromWorker, ToWorker } from './worker-messages.ts';

/** Minimum interval between progress messages. */
const PROGRESS_EVERY_MS = 500;

let hunters: Hunters | null = null;
let stop = new AbortController();
let told = 0;

// Ctrl-C may reach this process too; the parent decides how to handle it.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
process.on('disconnect', () => process.exit(0));
endWithParent();

function tell(message: FromWorker): void {
  if (process.connected) process.send?.(message);
}

function progress(text: string): void {
  const now = performance.now();
  if (now - told < PROGRESS_EVERY_MS) return;
  told = now;
  tell({ type: 'progress', text });
}

/** Starts the threads on first use and reuses them. */
function sharedHunters(): Hunters {
  hunters ??= startHunters();
  return hunters;
}

async function run({ item, places, budgetMs, files }: Extract<ToWorker, { type: 'run' }>): Promise<void> {
  stop = new AbortController();
  const definitions = await definitionsOf(files);
  Object.assign('spec' in item ? item.spec : 'hunted' in item ? item.hunted : item.regression.spec, { definitions });
  const store: Store = openStore(places.store, 'write');
  try {
    const { signal } = stop;
    const results = await doItem(item, {
      places,
      store,
      definitions,
      budgetMs,
      hunters: sharedHunters,
      progress,
      signal,
    });
    tell({ type: 'done', results });
  } finally {
    store.close();
  }
}

process.on('message', (message: ToWorker) => {
  if (message.type === 'stop') {
    stop.abort();
    return;
  }
  run(message).catch((error: unknown) => {
    // The parent includes the last part of this output in its error message.
    console.error(error instanceof Error ? (error.stack ?? error.message) : String(error));
    process.exit(1);
  });
});

tell({ type: 'ready' });
