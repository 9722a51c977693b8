/** The trial's handle on one mount of a node's directory. */

import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { compiledPath } from '../../../runtime/compiled.ts';
import { backingOf, type DiskMessage, type DiskOrder, type DiskReply } from './control.ts';
import { mountCommand, unmount } from './mount.ts';

const REPLY_TIMEOUT_MS = 60_000;
const ERROR_CHARS_MAX = 1000;

export interface DiskObserver {
  /** The disk process has ended unasked. */
  failed(reason: string): void;
  unsupported(feature: string): void;
}

/** Its promises resolve to null once the disk process has failed. */
export class MountedDisk {
  readonly mounted: Promise<DiskReply | null>;
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #waiting: ((reply: DiskReply | null) => void)[] = [];
  readonly #closed: Promise<void>;
  readonly #directory: string;
  #isEnding = false;
  #isClosed = false;

  constructor(directory: string, observer: DiskObserver) {
    this.#directory = directory;
    const command = mountCommand(directory, [process.execPath, compiledPath('disk.cjs'), directory]);
    const backing = backingOf(directory);
    for (const folder of [directory, backing.home]) fs.mkdirSync(folder, { recursive: true });
    fs.renameSync(directory, backing.folder);
    fs.mkdirSync(directory);
    // In a group of its own and without the trial's marker, so that whatever kills the trial leaves it time to unmount.
    this.#process = spawn(...command, { detached: true, env: { PATH: process.env.PATH, UV_THREADPOOL_SIZE: '1' } });
    let errors = '';
    const note = (text: unknown): void => {
      errors = `${errors}${text}`.slice(-ERROR_CHARS_MAX);
    };
    this.#process.on('error', note).stderr.on('data', note);
    this.#process.stdin.on('error', () => {});
    createInterface({ input: this.#process.stdout }).on('line', (line) => {
      const message = JSON.parse(line) as DiskMessage;
      if ('unsupported' in message) observer.unsupported(message.unsupported);
      else this.#waiting.shift()?.(message);
    });
    this.#closed = new Promise((resolve) =>
      this.#process.on('close', () => {
        this.#isClosed = true;
        if (!this.#isEnding || this.#waiting.length > 0) {
          unmount(directory);
          observer.failed(errors.trim() || 'its process was killed or stopped answering');
        }
        for (const waiting of this.#waiting.splice(0)) waiting(null);
        resolve();
      }),
    );
    this.mounted = this.#reply();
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
  async ask(order: DiskOrder): Promise<DiskReply | null> {
    if (order.order === 'sync') await this.#writeBackMappedPages();
    if (this.#isClosed || this.#isEnding) return null;
    const isLast = order.order === 'cut' || order.order === 'unmount';
    this.#isEnding = isLast;
    this.#process.stdin.write(`${JSON.stringify(order)}\n`);
    const reply = await this.#reply();
    if (isLast) await this.#closed;
    return reply;
  }

  /**
   * Pages written through mmap stay in the kernel, unseen by the disk. Closing any descriptor of their file sends them
   * and waits, which syncfs does not do on FUSE. Errors are ignored, because a running node may delete a file
   * meanwhile.
   */
  #writeBackMappedPages(): Promise<unknown> {
    const openEach = [path.resolve(this.#directory), '-type', 'f', '-exec', 'head', '-qc0', '{}', '+'];
    return new Promise((resolve) => execFile('find', openEach, { timeout: REPLY_TIMEOUT_MS }, resolve));
  }

  #reply(): Promise<DiskReply | null> {
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), REPLY_TIMEOUT_MS);
    return new Promise<DiskReply | null>((resolve) => this.#waiting.push(resolve)).finally(() => clearTimeout(timer));
  }
}
