/**
 * An in-memory file system that simulates power cuts. It may lose unsynced bytes, and any suffix of the directory
 * changes (create, rename, remove) since the last sync. Implements the parts of `node:fs` that NodeDisk uses.
 */

interface File {
  bytes: Buffer;
  /** Bytes up to here survive. */
  durable: number;
}

type Names = Map<string, File>;
type Done = (error: null) => void;

const DIRECTORY_FD = 0;
const PARENT_FD = -1;
const plain = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

export class CrashingFiles {
  /** The number of calls left before the power fails; later calls never complete. */
  callsLeft = Number.POSITIVE_INFINITY;
  #names: Names = new Map();
  /** The directory as it is on disk, and each change of it since. */
  #durableNames: Names = new Map();
  #changes: ((names: Names) => void)[] = [];
  #open: (File | null)[] = [null];

  /** The power comes back: `draw(n)` is a number below n. */
  crash(draw: (below: number) => number): void {
    const kept = draw(this.#changes.length + 1);
    for (const change of this.#changes.slice(0, kept)) change(this.#durableNames);
    for (const file of new Set(this.#durableNames.values())) {
      const length = file.durable + draw(file.bytes.length - file.durable + 1);
      file.bytes = file.bytes.subarray(0, length);
      file.durable = length;
    }
    this.#names = new Map(this.#durableNames);
    this.#changes = [];
    this.#open = [null];
    this.callsLeft = Number.POSITIVE_INFINITY;
  }

  #change(change: (names: Names) => void): void {
    if (!this.#powered()) return;
    change(this.#names);
    this.#changes.push(change);
  }

  #powered(): boolean {
    return this.callsLeft-- > 0;
  }

  // As in node:fs

  readonly mkdirSync = (): void => {};
  readonly closeSync = (): void => {};
  readonly readdirSync = (): string[] => [...this.#names.keys()];
  readonly existsSync = (path: string): boolean => this.#names.has(plain(path));
  readonly rmSync = (path: string): void => {
    if (this.existsSync(path)) this.#change((names) => names.delete(plain(path)));
  };
  readonly renameSync = (from: string, to: string): void => {
    const file = this.#names.get(plain(from)) as File;
    this.#change((names) => {
      names.delete(plain(from));
      names.set(plain(to), file);
    });
  };
  readonly readFileSync = (path: string): Buffer => {
    const file = this.#names.get(plain(path));
    if (file === undefined) throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
    return file.bytes;
  };
  readonly openSync = (path: string): number => {
    if (path === '/data') return DIRECTORY_FD;
    if (path === '/') return PARENT_FD;
    let file = this.#names.get(plain(path));
    if (file === undefined) {
      const created: File = { bytes: Buffer.alloc(0), durable: 0 };
      file = created;
      this.#change((names) => names.set(plain(path), created));
    }
    return this.#open.push(file) - 1;
  };
  readonly writeSync = (fd: number, bytes: Uint8Array): number => {
    const file = this.#open[fd] as File;
    if (this.#powered()) file.bytes = Buffer.concat([file.bytes, bytes]);
    return bytes.length;
  };
  readonly fsyncSync = (fd: number): void => {
    if (fd === PARENT_FD || !this.#powered()) return;
    const file = this.#open[fd] as File | null;
    if (file !== null) file.durable = file.bytes.length;
    else {
      this.#durableNames = new Map(this.#names);
      this.#changes = [];
    }
  };
  readonly fsync = (fd: number, done: Done): void => {
    this.fsyncSync(fd);
    // The power may fail before the callback runs.
    setImmediate(() => {
      if (this.#powered()) done(null);
    });
  };
  readonly fdatasync = this.fsync;
}
