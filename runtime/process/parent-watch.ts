/**
 * A thread that kills its process once the parent is gone. The closed IPC channel signals this too, but a main thread
 * that hangs or is busy with a search never sees that event. On Windows the parent's id never changes, but the system
 * ends the child.
 */

import { workerData } from 'node:worker_threads';

const POLL_INTERVAL_MS = 200;

setInterval(() => {
  if (process.ppid !== workerData.parent) setTimeout(() => process.kill(process.pid, 'SIGKILL'), workerData.graceMs);
}, POLL_INTERVAL_MS);
