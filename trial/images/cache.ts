/**
 * Keeps images on disk, for all threads of one process. Each is a folder, named by its moment's key. Those of one trial
 * and its branches share their unchanged files, and the earlier parts of their journals, as hard links.
 *
 * It is only a cache: an image that cannot be written, or is damaged or gone, costs time and nothing else.
 */

import fs from 'node:fs';
import path from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { SystemImage } from '../../systems/running-system.ts';
import type { LoadedFile } from '../../world/simulator/programs/loaded-files.ts';
import { Tracer } from '../../world/simulator/programs/tracer.ts';
import { copyContents, haveSameContents, type ImageFile } from '../../world/simulator/servers/images/files.ts';
import type { JournalEntry } from './journal.ts';

export interface ImageCache {
  /** Its owner removes it. */
  readonly folder: string;
  /** Beyond this, the images that were used longest ago are removed. */
  readonly bytesMax: number;
}

export interface CachedImage extends SystemImage {
  /** What the programs had loaded before it, if the run listed that. */
  readonly loadedFiles?: readonly LoadedFile[] | undefined;
}

export const IMAGE_BYTES_MAX = 2 ** 30;
/** The trials need the rest. */
const FREE_SHARE_MAX = 0.25;
const EXCESS_SHARE_MAX = 1 / 32;

const STATE = 'state';
const IMAGE_NAME = /^[0-9a-f]{32}$/;
const SECTOR_BYTES = 512;

interface StoredState {
  /** Each file's `source` is a name in the image's folder. */
  readonly image: CachedImage;
  readonly journalParts: number;
  /** A store would be blamed for a damaged file, and a hash of each would cost too much. */
  readonly stamps: string;
}

/**
 * Resolves to undefined if this machine cannot simulate. The folder is that of an idle tracer, which removes it even if
 * Ordeal is killed.
 */
export async function openImageCache(): Promise<{ readonly cache: ImageCache; close(): void } | undefined> {
  const tracer = await Tracer.spawn(false).catch(() => undefined);
  if (tracer === undefined) return undefined;
  const { folder } = tracer;
  const { bavail, bsize } = fs.statfsSync(folder);
  const bytesMax = Math.min(IMAGE_BYTES_MAX, FREE_SHARE_MAX * bavail * bsize);
  return { cache: { folder, bytesMax }, close: () => tracer.close() };
}

/** The images that one run reads and writes. */
export class TrialImages {
  readonly #cache: ImageCache;
  /** The latest image of this run, which has the first parts of its journal. */
  #latest: { readonly folder: string; readonly journalParts: number; readonly entries: number } | undefined;
  /** The latest copy of each file, by its virtual path. */
  #copies = new Map<string, PlainFile>();
  #crashKeys: readonly string[] = [];

  constructor(cache: ImageCache) {
    this.#cache = cache;
  }

  /** Reads the first of these images that is whole. They are those of the run's own crashes. */
  readLatest(keys: readonly string[]): { key: string; image: CachedImage; journal: JournalEntry[] } | undefined {
    this.#crashKeys = keys;
    for (const key of this.#useCrashImages()) {
      try {
        return { key, ...this.#read(this.#folderOf(key)) };
      } catch {
        // This run will write it again.
        attempt(() => fs.rmSync(this.#folderOf(key), { recursive: true, force: true }));
      }
    }
    return undefined;
  }

  /** Returns the keys of those that exist. They are removed last, because all later branches can fall back on them. */
  #useCrashImages(): string[] {
    const now = new Date();
    return this.#crashKeys.filter((key) => attempt(() => fs.utimesSync(this.#folderOf(key), now, now)));
  }

  /** Throws if the image is damaged. */
  #read(folder: string): { image: CachedImage; journal: JournalEntry[] } {
    const read = (name: string) => deserialize(fs.readFileSync(path.join(folder, name)));
    const { image, journalParts, stamps }: StoredState = read(STATE);
    if (stamps !== stampFiles(folder)) throw new Error('a file of the image has changed');
    const journal = Array.from({ length: journalParts }, (_, part): JournalEntry[] => read(`journal-${part}`)).flat();
    const files = mapSources(image.world.files, ({ source }) => path.join(folder, source));
    this.#latest = { folder, journalParts, entries: journal.length };
    this.#copies = listSources(files);
    return { image: { ...image, world: { ...image.world, files } }, journal };
  }

  /** True for the first run that asks for this name. */
  claim(name: string): boolean {
    return attempt(() => fs.writeFileSync(path.join(this.#cache.folder, `claim-${name}`), '', { flag: 'wx' }));
  }

  write(key: string, saveImage: () => CachedImage, journal: readonly JournalEntry[]): void {
    const folder = this.#folderOf(key);
    if (fs.existsSync(folder)) return;
    let draft: string | undefined;
    const isWritten = attempt(() => {
      draft = fs.mkdtempSync(path.join(this.#cache.folder, 'draft-'));
      const journalParts = this.#writeJournal(draft, journal);
      const files = this.#writeState(draft, saveImage(), journalParts);
      fs.renameSync(draft, folder);
      this.#latest = { folder, journalParts, entries: journal.length };
      this.#copies = listSources(mapSources(files, ({ source }) => path.join(folder, source)));
    });
    if (!isWritten && draft !== undefined) fs.rmSync(draft, { recursive: true, force: true });
    this.#useCrashImages();
    if (isWritten) attempt(() => makeRoom(this.#cache, folder));
  }

  /** Returns the number of parts. */
  #writeJournal(draft: string, journal: readonly JournalEntry[]): number {
    const { folder = '', journalParts = 0, entries = 0 } = this.#latest ?? {};
    const names = Array.from({ length: journalParts }, (_, part) => `journal-${part}`);
    const isShared = names.every((name) => attempt(() => fs.linkSync(path.join(folder, name), path.join(draft, name))));
    if (!isShared) for (const name of names) fs.rmSync(path.join(draft, name), { force: true });
    const part = isShared ? journalParts : 0;
    fs.writeFileSync(path.join(draft, `journal-${part}`), serialize(journal.slice(isShared ? entries : 0)));
    return part + 1;
  }

  #writeState(draft: string, image: CachedImage, journalParts: number): ImageFile[] {
    const files = mapSources(image.world.files, (file, index) => {
      const copy = path.join(draft, String(index));
      const earlier = this.#copies.get(file.path);
      const isShared = earlier !== undefined && attempt(() => linkIfSame(earlier, file, copy));
      if (!isShared) copyContents(file.source, copy);
      return String(index);
    });
    const stamps = stampFiles(draft);
    const state: StoredState = { image: { ...image, world: { ...image.world, files } }, journalParts, stamps };
    fs.writeFileSync(path.join(draft, STATE), serialize(state));
    return files;
  }

  #folderOf(key: string): string {
    return path.join(this.#cache.folder, key);
  }
}

/** Returns whether it succeeded. */
function attempt(action: () => unknown): boolean {
  try {
    return action() !== false;
  } catch {
    return false;
  }
}

/** The names, sizes and modification times of an image's files. A further hard link changes none of them. */
function stampFiles(folder: string): string {
  const names = fs.readdirSync(folder).filter((name) => name !== STATE);
  const stamp = (name: string): string => {
    const { size, mtimeMs } = fs.statSync(path.join(folder, name));
    return `${name} ${size} ${mtimeMs}`;
  };
  return names.sort().map(stamp).join('\n');
}

function linkIfSame(earlier: PlainFile, file: PlainFile, copy: string): boolean {
  const isSame = file.seal === undefined ? haveSameContents(earlier.source, file.source) : file.seal === earlier.seal;
  if (isSame) fs.linkSync(earlier.source, copy);
  return isSame;
}

type PlainFile = ImageFile & { readonly kind: 'file' };

const mapSources = (files: readonly ImageFile[], toSource: (file: PlainFile, index: number) => string): ImageFile[] =>
  files.map((file, index) => (file.kind === 'file' ? { ...file, source: toSource(file, index) } : file));

const listSources = (files: readonly ImageFile[]): Map<string, PlainFile> =>
  new Map(files.flatMap((file) => (file.kind === 'file' ? [[file.path, file] as const] : [])));

/** What this thread knows of a cache. */
interface Usage {
  /** Since it last looked at all images. */
  addedBytes: number;
  /** By each image's folder. Listing them all again would cost more than writing them. */
  files: ReadonlyMap<string, readonly fs.Stats[]>;
}

const usageByFolder = new Map<string, Usage>();

const statFiles = (image: string): fs.Stats[] =>
  fs.readdirSync(image).map((name) => fs.statSync(path.join(image, name)));

/** A thread may exceed the limit by a small share, so that it seldom looks at all images. */
function makeRoom(cache: ImageCache, newImage: string): void {
  const usage = usageByFolder.getOrInsert(cache.folder, { addedBytes: 0, files: new Map() });
  for (const { nlink, blocks } of statFiles(newImage)) if (nlink === 1) usage.addedBytes += blocks * SECTOR_BYTES;
  if (usage.addedBytes <= EXCESS_SHARE_MAX * cache.bytesMax) return;
  usage.addedBytes = 0;
  usage.files = removeOldImages(cache, usage.files);
}

/** Keeps the images that were used last, as far as they fit, and returns their files. A shared file counts once. */
function removeOldImages({ folder, bytesMax }: ImageCache, known: Usage['files']): Usage['files'] {
  const images = fs
    .readdirSync(folder)
    .filter((name) => IMAGE_NAME.test(name))
    .map((name) => path.join(folder, name))
    .map((image) => ({ image, usedAtMs: fs.statSync(image).mtimeMs }))
    .sort((a, b) => b.usedAtMs - a.usedAtMs);
  const kept = new Map<string, readonly fs.Stats[]>();
  const counted = new Set<number>();
  let bytes = 0;
  for (const { image } of images) {
    const files = known.get(image) ?? statFiles(image);
    for (const { ino, blocks } of files) {
      if (!counted.has(ino)) bytes += blocks * SECTOR_BYTES;
      counted.add(ino);
    }
    if (bytes > bytesMax) fs.rmSync(image, { recursive: true, force: true });
    else kept.set(image, files);
  }
  return kept;
}
