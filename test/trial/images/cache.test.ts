import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { SystemImage } from '../../../systems/running-system.ts';
import { TrialImages } from '../../../trial/images/cache.ts';
import type { JournalEntry } from '../../../trial/images/journal.ts';
import { listImageFiles, restoreImageFiles } from '../../../world/simulator/servers/images/files.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';

const FILE_BYTES = 200_000;

const keyOf = (number: number): string => String(number).padStart(32, '0');
const buildJournal = (length: number): JournalEntry[] => Array.from({ length }, (_, at) => ({ at, timer: at }));
/** A compressing file system would store a repeated byte in less space. */
const drawContents = (): Buffer => randomBytes(FILE_BYTES);

/** A node's folder, and a run that leaves images of it. */
function createCache(bytesMax = Infinity, sealedFolders: readonly string[] = []) {
  const root = scratchDirectory();
  const cache = { folder: scratchDirectory(), bytesMax };
  const images = new TrialImages(cache);
  fs.mkdirSync(join(root, 'data'));
  const saveImage = () =>
    ({ world: { files: listImageFiles(root, ['/data'], sealedFolders) } }) as unknown as SystemImage;
  return {
    cache,
    images,
    pathOf: (name: string) => join(root, 'data', name),
    save(number: number): void {
      images.write(keyOf(number), saveImage, buildJournal(number));
      // Times advance only with the kernel's tick.
      fs.utimesSync(join(cache.folder, keyOf(number)), number, number);
    },
    read: (...numbers: number[]) => new TrialImages(cache).readLatest(numbers.map(keyOf)),
    listImages: () => fs.readdirSync(cache.folder).map(Number),
  };
}

function sourceOf(found: ReturnType<TrialImages['readLatest']>, name: string): string {
  const file = found?.image.world.files.find(({ path }) => path === `/data/${name}`);
  return file?.kind === 'file' ? file.source : expect.unreachable(`the image lacks ${name}`);
}

describe.skipIf(lacks('linux'))('the cache of images', () => {
  it('gives back the files, links and journal as they were', () => {
    const { pathOf, save, read } = createCache();
    const sparse = Buffer.concat([Buffer.alloc(1e6), Buffer.from('middle'), Buffer.alloc(1e6)]);
    fs.writeFileSync(pathOf('log'), sparse, { mode: 0o400 });
    fs.linkSync(pathOf('log'), pathOf('second-name'));
    fs.symlinkSync('log', pathOf('current'));
    save(1);
    save(3);
    fs.rmSync(pathOf('log'));
    const found = read(4, 3, 1);
    expect(found).toMatchObject({ key: keyOf(3), journal: buildJournal(3) });
    const root = scratchDirectory();
    restoreImageFiles(found!.image.world.files, root);
    expect(fs.readFileSync(join(root, 'data/current')).equals(sparse)).toBe(true);
    expect(fs.statSync(join(root, 'data/second-name'))).toMatchObject({ nlink: 2, mode: 0o100400 });
  });

  it.each([
    { way: 'their contents', sealedFolders: [] },
    { way: 'their seals', sealedFolders: ['/data'] },
  ])('shares the unchanged files by $way, and no file whose contents differ', ({ sealedFolders }) => {
    const { pathOf, save, read } = createCache(Infinity, sealedFolders);
    const contents = drawContents();
    for (const name of ['same', 'changed', 'zeroed']) fs.writeFileSync(pathOf(name), contents);
    save(1);
    fs.writeFileSync(pathOf('changed'), drawContents());
    fs.writeFileSync(pathOf('zeroed'), Buffer.alloc(FILE_BYTES));
    save(2);
    const isShared = (name: string) =>
      fs.statSync(sourceOf(read(1), name)).ino === fs.statSync(sourceOf(read(2), name)).ino;
    expect(['same', 'changed', 'zeroed'].filter(isShared)).toEqual(['same']);
    expect(fs.readFileSync(sourceOf(read(1), 'changed')).equals(contents)).toBe(true);
  });

  it('takes no old time that a program has set for a seal', () => {
    const { pathOf, save, read } = createCache(Infinity, ['/data']);
    for (const number of [1, 2]) {
      fs.writeFileSync(pathOf('log'), String(number));
      fs.utimesSync(pathOf('log'), 0, 0);
      save(number);
    }
    expect(fs.readFileSync(sourceOf(read(2), 'log'), 'utf8')).toBe('2');
  });

  it('removes the images that were used longest ago, once they exceed its limit', () => {
    const { pathOf, save, read, listImages } = createCache(3.9 * FILE_BYTES);
    for (const number of [1, 2, 3, 4, 5]) {
      fs.writeFileSync(pathOf('log'), drawContents());
      save(number);
      if (number === 3) read(1);
    }
    expect(listImages()).toEqual([1, 4, 5]);
    // Its journal began in an image that is gone.
    expect(read(5)?.journal).toEqual(buildJournal(5));
  });

  it('keeps the image of a run’s own crash, however many come after it', () => {
    const { images, pathOf, save, listImages } = createCache(3.9 * FILE_BYTES);
    images.readLatest([keyOf(1)]);
    for (const number of [1, 2, 3, 4, 5]) {
      fs.writeFileSync(pathOf('log'), drawContents());
      save(number);
    }
    expect(listImages()).toEqual([1, 4, 5]);
  });

  it('counts a shared file once', () => {
    const { pathOf, save, listImages } = createCache(2 * FILE_BYTES);
    fs.writeFileSync(pathOf('log'), drawContents());
    for (const number of [1, 2, 3]) save(number);
    expect(listImages()).toEqual([1, 2, 3]);
  });

  it('writes a whole image after the one that it would share with has been removed', () => {
    const { cache, pathOf, save, read } = createCache();
    fs.writeFileSync(pathOf('log'), 'kept');
    save(1);
    fs.rmSync(join(cache.folder, keyOf(1)), { recursive: true });
    save(2);
    expect(read(1)).toBeUndefined();
    expect(read(2)?.journal).toEqual(buildJournal(2));
    expect(fs.readFileSync(sourceOf(read(2), 'log'), 'utf8')).toBe('kept');
  });

  it('leaves nothing of an image that cannot be saved', () => {
    const { images, listImages } = createCache();
    images.write(keyOf(1), () => expect.unreachable('no space left'), buildJournal(1));
    expect(listImages()).toEqual([]);
  });

  it.each<[string, (file: string) => void]>([
    ['missing', (file) => fs.rmSync(file)],
    ['cut short', (file) => fs.truncateSync(file, 3)],
  ])('takes an earlier image in place of one with a file that is %s', (_, damage) => {
    for (const name of ['state', 'journal-1', '1']) {
      const { cache, pathOf, save, read } = createCache();
      for (const number of [1, 2]) {
        fs.writeFileSync(pathOf('log'), `version ${number}`);
        save(number);
      }
      damage(join(cache.folder, keyOf(2), name));
      expect(read(2, 1)?.key, name).toBe(keyOf(1));
    }
  });
});
