/**
 * A node's directory on a real file system. Appends wait in user space until `sync`, because a SIGKILL does not empty
 * the kernel's page cache. A killed process therefore loses its unsynced data, as in a power failure. Only what it
 * was syncing at that moment may stay in the page cache, until the next start syncs it.
 *
 * `sync`, `replace` and `remove` are queued, and run in the order of their calls: at any moment the directory holds the
 * effect of a prefix of them. Consecutive queued syncs of one file are merged (group commit). `list`, `read`,
 * `truncate`, `syncExistingFiles` and `probe` bypass the queue.
 */

import fs from 'node:fs';
import path from 'node:path';
import { MS } from '../../../history/time-units.ts';
import { IS_WINDOWS } from '../../../runtime/platform.ts';
import { copyBytes, type HostDisk } from '../../host.ts';
import type { HostDiskFault } from '../../world.ts';
import { atTurnEnd } from '../network/messages/event-loop-turn.ts';
import { isSlowSync } from '../stall-watch.ts';

const TEMPORARY_SUFFIX = '.new';
/** A temporary file used to measure a fault's effect; never listed. */
const PROBE_FILE = `probe${TEMPORARY_SUFFIX}`;

type Operation =
  | { readonly kind: 'sync'; readonly name: string; readonly bytes: Uint8Array[]; readonly done: (() => void)[] }
  | { readonly kind: 'replace'; readonly name: string; readonly bytes: Uint8Array; readonly done: () => void }
  | { readonly kind: 'remove'; readonly name: string };

export type DiskErrorHandler = (error: NodeJS.ErrnoException) => void;

export class NodeDisk implements HostDisk {
  readonly #directory: string;
  readonly #onError: DiskErrorHandler;
  readonly #onSlowSync: (ms: number) => void;
  #fault: HostDiskFault;
  readonly #appended = new Map<string, Uint8Array[]>();
  readonly #descriptors = new Map<string, number>();
  readonly #queue: Operation[] = [];
  #busy = false;
  #awaitsTurnEnd = false;
  /** A file was created or removed and the directory not yet synced. */
  #directoryDirty = false;
  #stopped = false;

  /**
   * Opens the directory, creating it. `onError` is called once, for the first queued operation that fails, and the
   * queue then stops. `onSlowSync` is called for each sync that took unusually long, injected delays included. Throws
   * the file system's error if the directory can't be used.
   */
  constructor(
    directory: string,
    fault: HostDiskFault,
    onError: DiskErrorHandler,
    onSlowSync: (ms: number) => void = () => {},
  ) {
    this.#onSlowSync = onSlowSync;
    this.#directory = directory;
    this.#fault = fault;
    this.#onError = onError;
    fs.mkdirSync(directory, { recursive: true });
    for (const name of fs.readdirSync(directory))
      if (name.endsWith(TEMPORARY_SUFFIX)) fs.rmSync(path.join(directory, name), { force: true });
  }

  setFault(fault: HostDiskFault): void {
    this.#fault = fault;
  }

  /** Stops the queue. Afterwards, no queued operation starts or calls back. */
  stop(): void {
    this.#stopped = true;
  }

  syncExistingFiles(): void {
    for (const name of this.list()) syncPath(this.#path(name));
    // Windows refuses to sync a directory.
    if (IS_WINDOWS) return;
    syncPath(this.#directory);
    // The directory itself may be new.
    syncPath(path.dirname(this.#directory));
  }

  list(): readonly string[] {
    return fs.readdirSync(this.#directory).filter((name) => !name.endsWith(TEMPORARY_SUFFIX));
  }

  read(name: string): Uint8Array | null {
    try {
      return fs.readFileSync(this.#path(name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
  }

  /**
   * Shortens a file at once and durably, ahead of anything queued. A node may call this only while it starts, to cut
   * off a torn tail.
   */
  truncate(name: string, length: number): void {
    const file = this.#path(name);
    if (!fs.existsSync(file) || fs.statSync(file).size <= length) return;
    const fd = fs.openSync(file, 'r+');
    fs.ftruncateSync(fd, length);
    fs.fsyncSync(fd);
    fs.closeSync(fd);
  }

  append(name: string, bytes: Uint8Array): void {
    this.#appended.getOrInsert(name, []).push(copyBytes(bytes));
  }

  sync(name: string, done: () => void): void {
    const bytes = this.#appended.get(name) ?? [];
    this.#appended.delete(name);
    const last = this.#queue.at(-1);
    if (last?.kind === 'sync' && last.name === name) {
      last.bytes.push(...bytes);
      last.done.push(done);
    } else this.#enqueue({ kind: 'sync', name, bytes, done: [done] });
  }

  replace(name: string, bytes: Uint8Array, done: () => void): void {
    this.#appended.delete(name);
    this.#enqueue({ kind: 'replace', name, bytes: copyBytes(bytes), done });
  }

  remove(name: string): void {
    this.#appended.delete(name);
    this.#enqueue({ kind: 'remove', name });
  }

  /** Measures the current disk fault by writing and syncing a small file. Reports the time taken or the error. */
  probe(done: (result: { readonly syncNs: number } | { readonly error: string }) => void): void {
    const [seconds, nanoseconds] = process.hrtime();
    const file = path.join(this.#directory, PROBE_FILE);
    const finish = (error: NodeJS.ErrnoException | null): void => {
      fs.rmSync(file, { force: true });
      if (error !== null) done({ error: error.code ?? error.message });
      else {
        const [s, ns] = process.hrtime([seconds, nanoseconds]);
        done({ syncNs: s * 1_000_000_000 + ns });
      }
    };
    attempt(finish, () => {
      this.#requireSpace();
      const fd = fs.openSync(file, 'w');
      const write = (): void => writeFully(fd, Buffer.from('probe'));
      this.#syncFile(fd, true, write, (error) => {
        fs.closeSync(fd);
        finish(error);
      });
    });
  }

  #path(name: string): string {
    if (path.basename(name) !== name || name.endsWith(TEMPORARY_SUFFIX))
      throw new Error(`"${name}" is not a plain file name`);
    return path.join(this.#directory, name);
  }

  #enqueue(operation: Operation): void {
    this.#queue.push(operation);
    this.#beginAtTurnEnd();
  }

  /** Waits for the end of the event-loop turn, so that its appends and syncs go to disk together. */
  #beginAtTurnEnd(): void {
    if (this.#busy || this.#awaitsTurnEnd || this.#stopped) return;
    this.#awaitsTurnEnd = true;
    atTurnEnd(this);
  }

  turnEnded(): void {
    this.#awaitsTurnEnd = false;
    const operation = this.#queue.shift();
    if (operation === undefined || this.#stopped) return;
    this.#busy = true;
    const finish = (error: NodeJS.ErrnoException | null): void => {
      if (this.#stopped) return;
      if (error !== null) {
        this.#stopped = true;
        this.#onError(error);
        return;
      }
      this.#busy = false;
      if (operation.kind === 'sync') for (const done of operation.done) done();
      else if (operation.kind === 'replace') operation.done();
      if (this.#queue.length > 0) this.#beginAtTurnEnd();
    };
    attempt(finish, () => this.#execute(operation, finish));
  }

  #execute(operation: Operation, finish: (error: NodeJS.ErrnoException | null) => void): void {
    const { name } = operation;
    switch (operation.kind) {
      case 'sync': {
        this.#requireSpace();
        const { bytes } = operation;
        // Only an append creates a file.
        if (bytes.length === 0 && !fs.existsSync(this.#path(name))) {
          this.#syncDirectory(finish);
          break;
        }
        const fd = this.#openForAppend(name);
        // Write only just before the sync, so that a kill during an injected delay leaves nothing on disk.
        const write = (): void => {
          // Writing to the page cache takes only microseconds, so only the sync runs on another thread.
          const first = bytes[0];
          if (first !== undefined) writeFully(fd, bytes.length === 1 ? first : Buffer.concat(bytes));
        };
        this.#syncFile(fd, true, write, (error) => {
          if (error !== null || !this.#directoryDirty) finish(error);
          else this.#syncDirectory(finish);
        });
        break;
      }
      case 'replace': {
        this.#requireSpace();
        this.#close(name);
        const temporary = this.#path(name) + TEMPORARY_SUFFIX;
        const fd = fs.openSync(temporary, 'w');
        const write = (): void => writeFully(fd, operation.bytes);
        this.#syncFile(fd, false, write, (error) => {
          fs.closeSync(fd);
          if (error !== null) {
            finish(error);
            return;
          }
          attempt(finish, () => {
            fs.renameSync(temporary, this.#path(name));
            this.#syncDirectory(finish);
          });
        });
        break;
      }
      case 'remove':
        this.#close(name);
        fs.rmSync(this.#path(name), { force: true });
        this.#directoryDirty = true;
        finish(null);
        break;
    }
  }

  /** The open file to append to. */
  #openForAppend(name: string): number {
    const known = this.#descriptors.get(name);
    if (known !== undefined) return known;
    const file = this.#path(name);
    if (!fs.existsSync(file)) this.#directoryDirty = true;
    const fd = fs.openSync(file, 'a');
    this.#descriptors.set(name, fd);
    return fd;
  }

  #close(name: string): void {
    const fd = this.#descriptors.get(name);
    if (fd === undefined) return;
    fs.closeSync(fd);
    this.#descriptors.delete(name);
  }

  /** Writes and syncs, after the delay that a slow disk adds. */
  #syncFile(
    fd: number,
    dataOnly: boolean,
    write: () => void,
    done: (error: NodeJS.ErrnoException | null) => void,
  ): void {
    const startedAtMs = performance.now();
    const finish = (error: NodeJS.ErrnoException | null): void => {
      const ms = Math.round(performance.now() - startedAtMs);
      if (isSlowSync(ms)) this.#onSlowSync(ms);
      done(error);
    };
    const sync = (): void =>
      attempt(finish, () => {
        write();
        if (dataOnly) fs.fdatasync(fd, finish);
        else fs.fsync(fd, finish);
      });
    if (this.#fault.disk === 'slow') setTimeout(sync, Math.ceil(this.#fault.delayNs / MS));
    else sync();
  }

  #syncDirectory(finish: (error: NodeJS.ErrnoException | null) => void): void {
    this.#directoryDirty = false;
    // Windows refuses to sync a directory. Its entries outlast a kill anyway.
    if (IS_WINDOWS) {
      setImmediate(finish, null);
      return;
    }
    const fd = fs.openSync(this.#directory, 'r');
    fs.fsync(fd, (error) => {
      fs.closeSync(fd);
      finish(error);
    });
  }

  #requireSpace(): void {
    if (this.#fault.disk !== 'full') return;
    throw Object.assign(new Error('ENOSPC: no space left on device (injected)'), { code: 'ENOSPC' });
  }
}

/** Runs `action` and passes any exception to `finish`, like an asynchronous error. */
function attempt(finish: (error: NodeJS.ErrnoException) => void, action: () => void): void {
  try {
    action();
  } catch (error) {
    finish(error as NodeJS.ErrnoException);
  }
}

function syncPath(file: string): void {
  // Windows syncs only a file that is open for writing.
  const fd = fs.openSync(file, IS_WINDOWS ? 'r+' : 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

function writeFully(fd: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length;) written += fs.writeSync(fd, bytes, written);
}
