/**
 * The trial's handle on the FUSE mount of one node's directory. It moves the directory's files aside, starts the disk
 * process (disk-main.ts) that serves them, and sends it commands.
 */

import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { compiledPath } from '../../../runtime/compiled.ts';
import { backingPathsOf, type DiskCommand, type DiskMessage, type DiskReply } from './control.ts';
import { buildMountCommand, unmount } from './mount.ts';

const REPLY_TIMEOUT_MS = 60_000;
const ERROR_CHARS_MAX = 1000;

export interface DiskObserver {
  /** The disk process has exited unexpectedly. */
  failed(reason: string): void;
  unsupported(feature: string): void;
}

/** Its promises resolve to null once the disk process has failed. */
export class MountedDisk {
  readonly mounted: Promise<DiskReply | null>;
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #pendingReplies: ((reply: DiskReply | null) => void)[] = [];
  readonly #closed: Promise<void>;
  readonly #directory: string;
  #isEnding = false;
  #isClosed = false;

  constructor(directory: string, observer: DiskObserver) {
    this.#directory = directory;
    const mountCommand = buildMountCommand(directory, [process.execPath, compiledPath('disk.cjs'), directory]);
    const backing = backingPathsOf(directory);
    for (const folder of [directory, backing.root]) fs.mkdirSync(folder, { recursive: true });
    fs.renameSync(directory, backing.plainFolder);
    fs.mkdirSync(directory);
    // It must outlive a killed trial to unmount. So it gets its own process group, and lacks the environment variable
    // by which the trial's processes are found and killed.
    this.#process = spawn(...mountCommand, {
      detached: true,
      env: { PATH: process.env.PATH, UV_THREADPOOL_SIZE: '1' },
    });
    let stderrTail = '';
    const appendStderr = (text: unknown): void => {
      stderrTail = `${stderrTail}${text}`.slice(-ERROR_CHARS_MAX);
    };
    this.#process.on('error', appendStderr).stderr.on('data', appendStderr);
    this.#process.stdin.on('error', () => {});
    createInterface({ input: this.#process.stdout }).on('line', (line) => {
      const message = JSON.parse(line) as DiskMessage;
      if ('unsupported' in message) observer.unsupported(message.unsupported);
      else this.#pendingReplies.shift()?.(message);
    });
    this.#closed = new Promise((resolve) =>
      this.#process.on('close', () => {
        this.#isClosed = true;
        const isUnexpected = !this.#isEnding || this.#pendingReplies.length > 0;
        if (isUnexpected) {
          unmount(directory);
          observer.failed(stderrTail.trim() || 'its process was killed or stopped answering');
        }
        for (const waiting of this.#pendingReplies.splice(0)) waiting(null);
        resolve();
      }),
    );
    this.mounted = this.#awaitReply();
  }

  /** Asks the mount itself, because a node may die of a dead disk before the exit of the disk's process is reported. */
  get hasFailed(): boolean {
    if (this.#isEnding || this.#isClosed) return this.#isClosed;
    try {
      fs.statfsSync(this.#directory);
      return false;
    } catch {
      return true;
    }
  }

  /** After "cut" and "unmount", resolves when the directory is a plain folder again. */
  async ask(command: DiskCommand): Promise<DiskReply | null> {
    if (command.order === 'sync') await this.#writeBackMappedPages();
    if (this.#isClosed || this.#isEnding) return null;
    const isLast = command.order === 'cut' || command.order === 'unmount';
    this.#isEnding = isLast;
    this.#process.stdin.write(`${JSON.stringify(command)}\n`);
    const reply = await this.#awaitReply();
    if (isLast) await this.#closed;
    return reply;
  }

  /**
   * Pages written through mmap stay in the kernel, unseen by the disk. Closing any descriptor of their file sends them
   * and waits, which syncfs does not do on FUSE. Errors are ignored, because a running node may delete a file
   * meanwhile.
   */
  #writeBackMappedPages(): Promise<unknown> {
    // `head -qc0` opens and closes each file without reading it.
    const findArgs = [path.resolve(this.#directory), '-type', 'f', '-exec', 'head', '-qc0', '{}', '+'];
    return new Promise((resolve) => execFile('find', findArgs, { timeout: REPLY_TIMEOUT_MS }, resolve));
  }

  #awaitReply(): Promise<DiskReply | null> {
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), REPLY_TIMEOUT_MS);
    return new Promise<DiskReply | null>((resolve) => this.#pendingReplies.push(resolve)).finally(() =>
      clearTimeout(timer),
    );
  }
}
