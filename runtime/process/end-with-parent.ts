/** Call in a child process to make it exit when its parent is gone, even if it is busy. */

import { Worker } from 'node:worker_threads';
import { compiledPath } from '../compiled.ts';

export function endWithParent(parent = process.ppid, graceMs = 0): void {
  new Worker(compiledPath('parent-watch.mjs'), { workerData: { parent, graceMs }, execArgv: [] }).unref();
}
