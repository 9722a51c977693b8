/** The process behind one node's mount. It outlives a killed trial just long enough to put the plain folder back. */

import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { type PowerCutLoss, summarizeLoss } from '../../disk/loss.ts';
import { createSurvivorDraw } from '../../disk/undo-log.ts';
import { backingOf, type DiskMessage, type DiskOrder } from './control.ts';
import { Drive } from './drive.ts';
import { FilePool, loadFolder, saveFolder } from './folder.ts';
import { serveFuse } from './fuse-server.ts';
import { unmount } from './mount.ts';

const TIDY_EVERY_MS = 1000;

const [directory = '', device] = process.argv.slice(2);
const trial = process.ppid;

/**
 * A normal exit would wait for the thread that reads the device. Closing the device frees programs that hang in a sync.
 */
const exit = (): void => void process.kill(process.pid, 'SIGKILL');

process.on('uncaughtException', (error) => {
  console.error(error.message);
  // A living trial unmounts after it has seen the failure.
  if (process.ppid !== trial) unmount(directory);
  exit();
});
// The trial may be gone; the end of the input then ends this process.
process.stdout.on('error', () => {});

const backing = backingOf(directory);
const pool = new FilePool(backing.pool);
const disk = loadFolder(backing.folder, pool);
const drive = new Drive();
const say = (message: DiskMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

/** Synchronous, so that no request is answered after a power cut. */
function end(loss?: PowerCutLoss): void {
  saveFolder(disk.root, Buffer.from(backing.folder), pool);
  unmount(directory);
  fs.renameSync(backing.folder, directory);
  fs.rmSync(backing.home, { recursive: true });
  say({ counts: drive.counts, ...(loss && { loss }) });
  exit();
}

function obey(order: DiskOrder): void {
  if (order.order === 'trouble') drive.setTrouble(order.trouble);
  else if (order.order === 'stall') drive.stall(order.ms);
  else if (order.order === 'release') drive.release();
  else if (order.order === 'sync') disk.syncAll();
  else end(order.order === 'cut' ? summarizeLoss(disk.cutPower(createSurvivorDraw(order.tearSeed))) : undefined);
  say({ counts: drive.counts });
}

serveFuse(Number(device), { disk, drive, unsupported: (unsupported) => say({ unsupported }) });
setInterval(() => disk.runWriteback(), TIDY_EVERY_MS);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
createInterface({ input: process.stdin })
  .on('line', (line) => obey(JSON.parse(line) as DiskOrder))
  .on('close', () => end());
say({ counts: drive.counts });
