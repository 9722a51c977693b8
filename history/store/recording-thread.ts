/**
 * The recorder's worker thread, which writes batches to the results database in arrival order. If a write fails, the
 * thread reports the error and stops writing, so that the database still holds a prefix of the trial.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { countBatchRows, createBatchWriter, type RecordBatch } from './batch.ts';
import { findTrialNumber, openConnection } from './results-database.ts';
import { asStoreError, StoreError } from './store-error.ts';

const { file, trialId, storeBytesMax } = workerData as {
  readonly file: string;
  readonly trialId: string;
  readonly storeBytesMax: number | null;
};
const port = parentPort;
if (port === null) throw new Error('recording-thread.ts runs as a worker thread only');

let failed = false;

function tryOrReportFailure<T>(work: () => T): T | null {
  try {
    return work();
  } catch (error) {
    failed = true;
    const translated = asStoreError(error, file);
    const code = translated instanceof StoreError ? translated.code : 'io';
    port?.postMessage({
      kind: 'failed',
      code,
      message: translated instanceof Error ? translated.message : String(translated),
    });
    return null;
  }
}

const db = tryOrReportFailure(() => openConnection(file, 'write'));
if (db !== null && storeBytesMax !== null) {
  const pageBytes = db.pragma('page_size', { simple: true }) as number;
  db.pragma(`max_page_count = ${Math.ceil(storeBytesMax / pageBytes)}`);
}
const write = db === null ? null : tryOrReportFailure(() => createBatchWriter(db, findTrialNumber(db, trialId)));

// Messages sent before this line are waiting in the port.
port.on('message', (message: RecordBatch | 'close') => {
  if (message === 'close') {
    db?.close();
    port.close();
    return;
  }
  if (failed || write === null) return;
  tryOrReportFailure(() => {
    write(message);
    port.postMessage({ kind: 'written', rows: countBatchRows(message) });
  });
});
