/**
 * Makes the same file system calls on real ext4 and on Ordeal's model of it (a FUSE mount), cuts the power, and reads
 * what is left. compare.ts compares the results.
 */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { MountedDisk } from '../../../world/processes/disk/mounted-disk.ts';

const CALLS_SCRIPT = fileURLToPath(new URL('calls.py', import.meta.url));
/**
 * The durable files that every sequence starts with. A call writes the letter of its position, so later bytes are
 * greater.
 */
const INITIAL_FILES: FileContents = { a: '.'.repeat(12_288), b: ':'.repeat(5000) };

export type FileContents = { readonly [name: string]: string };

const run = (file: string, ...args: string[]): void => void execFileSync(file, args, { stdio: 'pipe' });

function writeInitialFiles(directory: string): void {
  for (const [name, text] of Object.entries(INITIAL_FILES)) fs.writeFileSync(`${directory}/${name}`, text);
}

function readFiles(directory: string): FileContents {
  const names = fs.readdirSync(directory).filter((name) => name !== 'lost+found');
  return Object.fromEntries(names.sort().map((name) => [name, fs.readFileSync(`${directory}/${name}`, 'latin1')]));
}

/** Calls `crash` while the program still has its files open: closing them would write some of them back. */
async function runCallsThenCrash(directory: string, calls: readonly string[], crash: () => unknown): Promise<void> {
  const program = spawn('python3', ['-IS', CALLS_SCRIPT, directory, ...calls], { stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(program, 'close');
  try {
    await Promise.race([once(program.stdout, 'data'), closed]);
    if (program.exitCode !== null) throw new Error(`these calls failed: ${calls.join(', ')}`);
    await crash();
  } finally {
    program.kill('SIGKILL');
    await closed;
  }
}

async function withMountedImage<T>(image: string, use: (directory: string) => T | Promise<T>): Promise<T> {
  const directory = `${image}.mount`;
  fs.mkdirSync(directory, { recursive: true });
  run('mount', '-t', 'ext4', '-o', 'loop,noatime', image, directory);
  try {
    return await use(directory);
  } finally {
    run('umount', directory);
  }
}

/** Throws if this machine or this user cannot mount an image. */
export async function makeImage(folder: string): Promise<void> {
  const image = `${folder}/first`;
  run('mkfs.ext4', '-q', '-T', 'default', '-b', '4096', '-E', 'lazy_itable_init=0,lazy_journal_init=0', image, '16M');
  await withMountedImage(image, writeInitialFiles);
}

/** A copy of the mounted image holds what had reached the drive. Mounting the copy replays its journal. */
export async function crashOnExt4(
  folder: string,
  calls: readonly string[],
): Promise<{ before: FileContents; after: FileContents }> {
  const copy = (from: string, to: string): void => {
    fs.rmSync(`${folder}/${to}`, { force: true });
    run('cp', '--sparse=always', `${folder}/${from}`, `${folder}/${to}`);
  };
  copy('first', 'running');
  const before = await withMountedImage(`${folder}/running`, async (directory) => {
    // ext4 cannot know whether an inode that it has just loaded has uncommitted changes, so its first sync would commit
    // more.
    for (const name of Object.keys(INITIAL_FILES)) fs.statSync(`${directory}/${name}`);
    await runCallsThenCrash(directory, calls, () => copy('running', 'crashed'));
    return readFiles(directory);
  });
  return { before, after: await withMountedImage(`${folder}/crashed`, readFiles) };
}

/** The model's power cut here loses everything unsynced, as ext4 does when no writeback timer has fired. */
export async function crashOnModel(folder: string, calls: readonly string[]): Promise<FileContents> {
  const directory = fs.mkdtempSync(`${folder}/ours-`);
  writeInitialFiles(directory);
  const disk = new MountedDisk(directory, { failed: console.error, unsupported: console.error });
  try {
    if ((await disk.mounted) === null) throw new Error("Ordeal's disk could not be mounted");
    await runCallsThenCrash(directory, calls, () => disk.ask({ order: 'cut', tearSeed: null }));
    return readFiles(directory);
  } finally {
    await disk.ask({ order: 'unmount' });
    fs.rmSync(directory, { recursive: true });
  }
}
