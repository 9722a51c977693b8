/** Makes the same calls on real ext4 and on Ordeal's disk, cuts the power, and reads what is left. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { MountedDisk } from '../../../world/processes/disk/mounted-disk.ts';

const CALLS = fileURLToPath(new URL('calls.py', import.meta.url));
/**
 * The durable files that every sequence starts with. A call writes the letter of its position, so later bytes are
 * greater.
 */
const FIRST: Files = { a: '.'.repeat(12_288), b: ':'.repeat(5000) };

export type Files = { readonly [name: string]: string };

const run = (file: string, ...words: string[]): void => void execFileSync(file, words, { stdio: 'pipe' });

function fill(directory: string): void {
  for (const [name, text] of Object.entries(FIRST)) fs.writeFileSync(`${directory}/${name}`, text);
}

function filesIn(directory: string): Files {
  const names = fs.readdirSync(directory).filter((name) => name !== 'lost+found');
  return Object.fromEntries(names.sort().map((name) => [name, fs.readFileSync(`${directory}/${name}`, 'latin1')]));
}

/** Calls `crash` while the program still has its files open: closing them would write some of them back. */
async function afterCalls(directory: string, calls: readonly string[], crash: () => unknown): Promise<void> {
  const program = spawn('python3', ['-IS', CALLS, directory, ...calls], { stdio: ['pipe', 'pipe', 'inherit'] });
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

async function mounted<T>(image: string, use: (directory: string) => T | Promise<T>): Promise<T> {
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
  await mounted(image, fill);
}

/** A copy of the mounted image holds what had reached the drive. Mounting the copy replays its journal. */
export async function onExt4(folder: string, calls: readonly string[]): Promise<{ before: Files; after: Files }> {
  const copy = (from: string, to: string): void => {
    fs.rmSync(`${folder}/${to}`, { force: true });
    run('cp', '--sparse=always', `${folder}/${from}`, `${folder}/${to}`);
  };
  copy('first', 'running');
  const before = await mounted(`${folder}/running`, async (directory) => {
    // ext4 cannot know whether an inode that it has just loaded has uncommitted changes, so its first sync would commit
    // more.
    for (const name of Object.keys(FIRST)) fs.statSync(`${directory}/${name}`);
    await afterCalls(directory, calls, () => copy('running', 'crashed'));
    return filesIn(directory);
  });
  return { before, after: await mounted(`${folder}/crashed`, filesIn) };
}

/** The cut that loses everything unsynced, as ext4 does when no timer has fired. */
export async function onOurs(folder: string, calls: readonly string[]): Promise<Files> {
  const directory = fs.mkdtempSync(`${folder}/ours-`);
  fill(directory);
  const disk = new MountedDisk(directory, { failed: console.error, unsupported: console.error });
  try {
    if ((await disk.mounted) === null) throw new Error("Ordeal's disk could not be mounted");
    await afterCalls(directory, calls, () => disk.ask({ order: 'cut', tearSeed: null }));
    return filesIn(directory);
  } finally {
    await disk.ask({ order: 'unmount' });
    fs.rmSync(directory, { recursive: true });
  }
}
