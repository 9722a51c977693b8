import fs from 'node:fs';
import { describe, expect, it } from 'vitest';
import { below, draws, pick } from '../../../../../runtime/draw.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { seriesLength } from '../../../../series-length.ts';
import { createMachine, type Machine } from './machine.ts';

const SEEDS = Array.from(
  { length: Number(process.env.ORDEAL_CALL_SEQUENCES ?? seriesLength({ suite: 4, nightly: 50 })) },
  (_, seed) => seed,
);
const CUTS = 4;
const CALLS_MAX = 80;

interface Call {
  readonly line: string;
  /** What it makes durable: the names, everything, or the file behind a descriptor. */
  readonly syncs?: 'names' | 'all' | 'file';
}

const MAPPED_AND_SYNCED: Call = {
  line: "g = opened('m', O_TRUNC); write(g, b'old'); mmap.mmap(g, 0)[:] = b'NEW'; sync()",
  syncs: 'all',
};
/** After one of these, the real files no longer show what was synced. */
const HIDING_CALLS = ["unlink('m')", "rename('z', 'm')", 'ftruncate(g, 0)', "pwrite(g, b'end', 0)"];

function drawCall(draw: (which: number) => number, maps: boolean): Call {
  const [name, other] = [1, 2].map((which) => `'${pick(draw(which), ['a', 'b', 'é', 'd/a', 'd/b', 'e/a'])}'`);
  const fd = `f[${below(draw(3), 3)}]`;
  const at = below(draw(4), 9000);
  const length = 1 + below(draw(5), 6000);
  const bytes = `bytes([${below(draw(6), 50)}]) * ${length}`;
  const folder = pick(draw(7), ["'d'", "'e/'"]);
  const changes = [
    `g = opened(${name}, ${pick(draw(7), ['0', 'O_TRUNC', 'O_APPEND', 'O_EXCL'])}); close(${fd}); ${fd} = g`,
    `${fd} = opened(getcwd() + '/./' + ${name})`,
    `write(${fd}, ${bytes})`,
    `pwrite(${fd}, ${bytes}, ${at})`,
    `writev(${fd}, [b'head', b'', ${bytes}])`,
    `pwritev(${fd}, [${bytes}, b'tail'], ${pick(draw(7), [at, -1])}, ${pick(draw(8), [0, 16])})`,
    `ftruncate(${fd}, ${at})`,
    `truncate(${name}, ${at})`,
    `allocate(${fd}, ${pick(draw(7), [0, 1, 3, 16, 17])}, ${at}, ${length})`,
    `${pick(draw(7), ['rename', 'rename', 'exchange'])}(${name}, ${other})`,
    `${pick(draw(7), ['link', 'link', 'symlink'])}(${name}, ${other})`,
    `unlink(${name})`,
    pick(draw(8), [`mkdir(${folder})`, `rmdir(${folder})`, `rename('d', 'e')`, `rename('e', 'd')`]),
    ...(maps ? ['-4:', ':4', '1:5'] : []).map(
      (range) => `if fstat(${fd}).st_size > 4: mmap.mmap(${fd}, 0)[${range}] = b'%4d' % ${at % 3}`,
    ),
  ];
  // A sync of a file also marks it for the twin.
  const marking = (line: string): Call => ({ line: `${line}; utime(${fd}, (1, 1))`, syncs: 'file' });
  const syncs: Call[] = [
    marking(`fsync(${fd})`),
    marking(`fdatasync(${fd})`),
    { line: `pwritev(${fd}, [${bytes}], ${at}, RWF_DSYNC)` },
    ...(maps ? [marking(`if fstat(${fd}).st_size > 0: mmap.mmap(${fd}, 0).flush()`)] : []),
    { line: 'sync_folder()', syncs: 'names' },
    { line: pick(draw(7), ['sync()', `check(libc.syncfs(${fd}))`]), syncs: 'all' },
  ];
  return below(draw(9), 7) === 0 ? pick(draw(0), syncs) : { line: pick(draw(0), changes) };
}

/** By path: a file's inode number, or a description of anything else. */
type Listing = Map<string, bigint | string>;

/** The naive twin. It keeps each state that the real files have had since they were synced. */
class States {
  readonly #folder: string;
  readonly #listings: Listing[] = [];
  /** The descriptors keep the kernel from using a number again. */
  readonly #files = new Map<bigint, { descriptor: number; versions: Buffer[] }>();

  constructor(folder: string) {
    this.#folder = folder;
    this.note('all');
  }

  note(syncs: Call['syncs']): void {
    if (syncs === 'names' || syncs === 'all') this.#listings.length = 0;
    const listing = this.#list();
    this.#listings.push(listing);
    for (const [path, inode] of listing) {
      if (typeof inode === 'string') continue;
      const file = this.#files.get(inode) ?? { descriptor: fs.openSync(path, 'r'), versions: [] as Buffer[] };
      const isMarked = fs.statSync(path).mtimeMs === 1000;
      if (isMarked) fs.utimesSync(path, 2, 2);
      if (syncs === 'all' || isMarked) file.versions.length = 0;
      file.versions.push(fs.readFileSync(path));
      this.#files.set(inode, file);
    }
  }

  /** Whether the names are as they once were, and each byte is one that its file has had in that place. */
  explainFolder(): boolean {
    const now = this.#list();
    const fits = ([path, inode]: [string, bigint | string]): boolean => {
      if (typeof inode === 'string' || typeof now.get(path) !== 'bigint') return now.get(path) === inode;
      const [bytes, versions = []] = [fs.readFileSync(path), this.#files.get(inode)?.versions];
      const sizes = versions.map(({ length }) => length);
      if (bytes.length < Math.min(...sizes) || bytes.length > Math.max(...sizes)) return false;
      return bytes.every((byte, at) => versions.some((version) => (version[at] ?? 0) === byte));
    };
    const inodes = (listing: Listing): number => new Set(listing.values()).size;
    return this.#listings.some((old) => old.size === now.size && inodes(old) === inodes(now) && [...old].every(fits));
  }

  close(): void {
    for (const { descriptor } of this.#files.values()) fs.closeSync(descriptor);
  }

  #list(): Listing {
    const names = fs.readdirSync(this.#folder, { recursive: true, encoding: 'utf8' });
    return new Map(
      names.map((name) => {
        const path = `${this.#folder}/${name}`;
        const stat = fs.lstatSync(path, { bigint: true });
        return [path, stat.isFile() ? stat.ino : stat.isDirectory() ? 'folder' : `to ${fs.readlinkSync(path)}`];
      }),
    );
  }
}

function callAndCut(machine: Machine, seed: number, round: number, maps: boolean) {
  const draw = draws(seed, 'calls');
  machine.run("f = [opened(name) for name in 'xyz']; makedirs('d', exist_ok=True); rename('x', 'a'); rename('y', 'b')");
  machine.disk.syncAll();
  const states = new States(machine.folder);
  const calls = Array.from({ length: below(draw(round), CALLS_MAX) }, (_, index) =>
    drawCall((which) => draw(round, index + 1, which), maps),
  );
  if (maps) calls.push(MAPPED_AND_SYNCED, { line: pick(draw(round, 0, 1), HIDING_CALLS) });
  const told = calls
    .map(({ line, syncs }) => {
      const result = machine.run(line);
      states.note(syncs);
      return `${line}: ${result}`;
    })
    .join('\n');
  const evidence = machine.cut(round % 2 === 0 ? null : seed);
  const isExplained = states.explainFolder();
  states.close();
  expect(isExplained, told).toBe(true);
  return { ...evidence, told };
}

describe.skipIf(lacks('python3') || (await lacksPtrace()))('after random calls on files', () => {
  it.each(SEEDS)('the model equals the real files, and a cut keeps what was synced (seed %i)', async (seed) => {
    const machine = await createMachine(seed);
    const cuts = Array.from({ length: CUTS }, (_, round) => callAndCut(machine, seed, round, false));
    for (const { unseen, told } of cuts) expect(unseen, told).toEqual([]);
    expect(cuts.flatMap(({ lost }) => [lost?.files, lost?.undone].flat())).not.toEqual([]);
  });

  it.each(SEEDS)('a cut keeps what was synced, also if it was written through a mapping (seed %i)', async (seed) => {
    const machine = await createMachine(seed);
    for (let round = 0; round < CUTS; round++) {
      const { unseen, told } = callAndCut(machine, seed, round, true);
      expect(unseen, told).toEqual([]);
    }
  });
});
