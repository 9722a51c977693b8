/**
 * Opens the zip file in which GitHub delivers an artifact: a nightly run's results, or one bundle. Only results and
 * bundles are unpacked, as plain files in a temporary folder, so a link in the zip leads nowhere.
 */

import { closeSync, createWriteStream, mkdirSync, openSync, readSync, statSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createTemporaryFolder } from '../../runtime/temporary-folder.ts';
import { InputError } from '../../trial/input-error.ts';
import { PREVIOUS_RUN_FOLDER, RESULT_FILE } from '../night-result.ts';

const MAGIC = 'PK\x03\x04';
const ENTRIES_MAX = 100_000;
const UNPACKED_BYTES_MAX = 2 ** 30;

/**
 * Calls `act` with the nightly run's folder or the bundle in a zip, and with any other reference as it is. A reference
 * may also name a bundle inside the zip, as in "night.zip/bundles/a.ordeal". Throws InputError.
 */
export async function withZipUnpacked<T>(reference: string, act: (unpacked: string) => Promise<T>): Promise<T> {
  const [, file = reference, inner] = /^(.*?\.zip)[/\\](.+)$/i.exec(reference) ?? [];
  if (!isZip(file)) return act(reference);
  using folder = createTemporaryFolder();
  try {
    const names = await unpack(file, folder.path).catch((error: Error) => {
      throw new InputError(`cannot unpack ${file}: ${error.message}`);
    });
    return await act(path.join(folder.path, inner ?? chooseContent(file, names)));
  } catch (error) {
    // The folder will be gone when the user reads this.
    if (error instanceof Error) error.message = error.message.replaceAll(folder.path, () => file);
    throw error;
  }
}

function isZip(file: string): boolean {
  try {
    // Reading a pipe would take the first bytes of a history away.
    if (!statSync(file).isFile()) return false;
    const head = Buffer.alloc(MAGIC.length);
    const descriptor = openSync(file, 'r');
    readSync(descriptor, head);
    closeSync(descriptor);
    return head.toString('latin1') === MAGIC;
  } catch {
    return false;
  }
}

const isResult = (name: string): boolean => path.posix.basename(name) === RESULT_FILE;
/** A failure without a trial has a JSON file in place of its bundle. */
const isBundleName = (name: string): boolean => name.endsWith('.ordeal') || /(^|\/)bundles\/[^/]+\.json$/.test(name);
/** A run that could not start holds the results of the night before. macOS adds a folder of files' attributes. */
const isIgnored = (name: string): boolean =>
  name.split('/').some((part) => part === PREVIOUS_RUN_FOLDER || part === '__MACOSX');

/** Returns the names of the unpacked files. yauzl rejects absolute paths, "..", and entries longer than they claim. */
async function unpack(file: string, folder: string): Promise<string[]> {
  const { openPromise } = await import('yauzl');
  const zip = await openPromise(file, { autoClose: false });
  try {
    if (zip.entryCount > ENTRIES_MAX) throw new Error(`it has more than ${ENTRIES_MAX} entries; unpack it yourself`);
    const names: string[] = [];
    let bytes = 0;
    for await (const entry of zip.eachEntry()) {
      const name = entry.fileName;
      if (!(isResult(name) || isBundleName(name)) || isIgnored(name)) continue;
      bytes += entry.uncompressedSize;
      if (bytes > UNPACKED_BYTES_MAX) throw new Error('its results take more than 1 GiB; unpack it yourself');
      const target = path.join(folder, name);
      mkdirSync(path.dirname(target), { recursive: true });
      await pipeline(await zip.openReadStreamPromise(entry), createWriteStream(target, { flags: 'wx' }));
      names.push(name);
    }
    return names;
  } finally {
    zip.close();
  }
}

/** The folder of the outermost nightly run, since a merged one holds its shards. Without a run, the only bundle. */
function chooseContent(file: string, names: readonly string[]): string {
  const runs = names.filter(isResult).map((name) => path.posix.dirname(name));
  const outermost = runs.filter(
    (run) => !runs.some((other) => other !== run && (other === '.' || run.startsWith(`${other}/`))),
  );
  const [content, ...others] = outermost.length > 0 ? outermost : names;
  if (content === undefined)
    throw new InputError(
      `${file} holds neither the results of a nightly run nor a bundle; if it holds a history, unpack it`,
    );
  if (others.length > 0)
    throw new InputError(`${file} holds several results; name one, such as ${path.join(file, content)}`);
  return content;
}
