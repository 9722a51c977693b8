/**
 * Entry point of the process that serves one node's directory over FUSE, so that disk errors and power cuts can be
 * injected. It reads commands (control.ts) from stdin. If the trial is killed, it stays just long enough to put the
 * plain folder back.
 */

import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { type PowerCutLoss, summarizeLoss } from '../../disk/loss.ts';
import { backingPathsOf, type DiskCommand, type DiskMessage } from './control.ts';
import { Drive } from './drive.ts';
import { FilePool, loadFolder, saveFolder } from './folder.ts';
import { serveFuse } from './fuse-server.ts';
import { unmount } from './mount.ts';

const WRITEBACK_INTERVAL_MS = 1000;

const [directory = '', fuseDescriptor] = process.argv.slice(2);
const trialPid = process.ppid;

/**
 * A normal exit would wait for the thread that reads the device. Closing the device frees programs that hang in a sync.
 */
const exit = (): void => void process.kill(process.pid, 'SIGKILL');

process.on('uncaughtException', (error) => {
  console.error(error.message);
  // If the trial's process still runs, it unmounts after it has seen the failure.
  if (process.ppid !== trialPid) unmount(directory);
  exit();
});
// The trial may be gone; the end of the input then ends this process.
process.stdout.on('error', () => {});

// The trial has moved the node's files to `plainFolder`. While they are mounted, `disk` holds their names and `pool`
// their contents. Both folders are inside `backing.root`.
const backing = backingPathsOf(directory);
const pool = new FilePool(backing.pool);
const disk = loadFolder(backing.plainFolder, pool);
// Fails or delays writes and syncs, and counts them.
const drive = new Drive();
const send = (message: DiskMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

/** Synchronous, so that no request is answered after a power cut. */
function unmountAndExit(loss?: PowerCutLoss): void {
  saveFolder(disk.root, Buffer.from(backing.plainFolder), pool);
  unmount(directory);
  fs.renameSync(backing.plainFolder, directory);
  fs.rmSync(backing.root, { recursive: true });
  send({ counts: drive.counts, ...(loss && { loss }) });
  exit();
}

function handleCommand(command: DiskCommand): void {
  const { order: kind } = command;
  if (kind === 'trouble') drive.setFault(command.trouble);
  else if (kind === 'stall') drive.stall(command.ms);
  else if (kind === 'release') drive.release();
  else if (kind === 'sync') disk.syncAll();
  else if (kind === 'start') disk.forgetFailedSyncs();
  else if (kind === 'cut') {
    // The seed selects the unsynced writes that survive the power cut.
    const loss = disk.cutPower(command.tearSeed);
    unmountAndExit(summarizeLoss(loss));
  } else unmountAndExit();
  send({ counts: drive.counts });
}

serveFuse(Number(fuseDescriptor), { disk, drive, unsupported: (unsupported) => send({ unsupported }) });
setInterval(() => disk.runWriteback(), WRITEBACK_INTERVAL_MS);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
createInterface({ input: process.stdin })
  .on('line', (line) => handleCommand(JSON.parse(line) as DiskCommand))
  .on('close', () => unmountAndExit());
send({ counts: drive.counts });
