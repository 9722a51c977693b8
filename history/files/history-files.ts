/** Expands the user's file and folder arguments into a list of history files. */

import { isUtf8 } from 'node:buffer';
import { lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, extname, normalize } from 'node:path';
import { isFile } from '../../runtime/optional-files.ts';
import { HistoryError } from '../formats/format.ts';
import type { UnrecognisedContent } from './unrecognised.ts';

/** The path argument that means standard input. */
export const STANDARD_INPUT = '-';

export interface HistoryFile {
  readonly path: string;
  /** False for a file found in a folder. If such a file is not a history, it is skipped instead of causing an error. */
  readonly named: boolean;
  /** The raw path, if it is not valid UTF-8. */
  readonly bytes?: Buffer;
}

const FILES_MAX = 100_000;
const DEPTH_MAX = 20;
const SLASH_BYTE = 47;
/** What shows that a folder without history.edn is a run of Jepsen's, such as an interrupted one. */
const JEPSEN_FILE = /^(?:jepsen\.log|results\.edn|test\.(?:jepsen|fressian))(?:\.gz)?$/;

/** The one file that stands for the folder of a run. All others there repeat parts of its history, or hold none. */
function findHistoryOfRun(names: readonly Buffer[]): Buffer | undefined {
  const isRun = names.some((name) => JEPSEN_FILE.test(name.toString()));
  return ['history.edn', ...(isRun ? ['history.txt', 'jepsen.log'] : [])]
    .flatMap((wanted) => names.filter((name) => name.toString().replace(/\.gz$/, '') === wanted))
    .at(0);
}

/** The given files, plus the contents of the given folders sorted by name. Throws HistoryError for a missing path. */
export function listHistoryFiles(paths: readonly string[]): HistoryFile[] {
  const files: HistoryFile[] = [];
  for (const path of paths) {
    if (path === STANDARD_INPUT) {
      if (files.some((file) => file.path === STANDARD_INPUT))
        throw new HistoryError('standard input ("-") is named twice: it can be read only once');
      files.push({ path, named: true });
      continue;
    }
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw new HistoryError(`${path}: there is no such file or folder`);
    if (stats.isDirectory()) addFolder(Buffer.from(path), files, 0);
    else if (stats.isFile()) files.push({ path, named: true });
    else throw new HistoryError(`${path}: neither a file nor a folder; pipe it in and pass "-"`);
  }
  return files;
}

/** Keeps one path to each file, preferring a path that the user named to one found in a folder. */
export function distinctFiles(files: readonly HistoryFile[]): HistoryFile[] {
  const distinct = new Map<string, HistoryFile>();
  for (const file of files) {
    const real = file.path === STANDARD_INPUT ? file.path : realpathSync.native(file.bytes ?? file.path, 'latin1');
    if (distinct.get(real)?.named !== true) distinct.set(real, file);
  }
  return [...distinct.values()];
}

function addFolder(folder: Buffer, files: HistoryFile[], depth: number): void {
  if (depth > DEPTH_MAX) throw new HistoryError(`${folder}: folders are nested deeper than ${DEPTH_MAX} levels`);
  const names = readdirSync(folder, { encoding: 'buffer' }).sort(Buffer.compare);
  const history = findHistoryOfRun(names);
  for (const bytes of history === undefined ? names : [history]) {
    const name = bytes.toString();
    if (name.startsWith('.')) continue;
    const rawPath = Buffer.concat([folder, Buffer.from(folder.at(-1) === SLASH_BYTE ? '' : '/'), bytes]);
    const path = normalize(rawPath.toString());
    // Do not follow links to folders, or the run that Jepsen's `latest` points to would be judged twice.
    if (lstatSync(rawPath, { throwIfNoEntry: false })?.isDirectory() === true) addFolder(rawPath, files, depth + 1);
    else if (isFile(rawPath)) files.push({ path, named: false, ...(isUtf8(rawPath) ? {} : { bytes: rawPath }) });
    if (files.length > FILES_MAX) throw new HistoryError(`${folder}: more than ${FILES_MAX} files`);
  }
}

/**
 * Paths that are never treated as histories, whatever they contain: documents and source files, which may include
 * example events, and the `client-N/watch.json` files in the reports of etcd's robustness tests.
 */
export const NEVER_A_HISTORY =
  /\.(?:md|html?|svg|png|jpe?g|gif|webp|css|m?[jt]s|py|go|rs|java|cljc?|sh|toml|lock|pdf|sqlite|db|fressian|jepsen)$|\bclient-\d+\/watch\.json$/i;
/** File names that imply a history. A generic extension such as .json is not enough. */
const HISTORY_NAME = /(?:\.(?:ndjson|jsonl)|(?:^|\/)(?:history[^/]*\.(?:edn|txt|log|json|csv)|jepsen\.log))(?:\.gz)?$/i;
const EDN = /\.edn(?:\.gz)?$/i;

/**
 * Whether to report an unrecognised file as an error instead of skipping it. An unchecked history must not look like a
 * pass. `content` is 'no text' for a binary file and 'nothing' for an empty one.
 */
export function mustBeHistory(path: string, content: UnrecognisedContent): boolean {
  return (
    content === 'like a history' ||
    content === 'no text' ||
    HISTORY_NAME.test(path) ||
    (content === 'nothing' && EDN.test(path))
  );
}

/** Ignores the suffixes of log rotation: "a.log.1.gz" gives ".log". */
const extensionOf = (path: string): string => extname(path.toLowerCase().replace(/(?:\.\d+)?(?:\.gz)?$/, ''));

/**
 * Whether a file is of the same type as one of a run's histories. etcd's reports keep their watches next to the
 * operations.
 */
export function seemsPartOfRun(path: string, run: readonly { readonly path: string }[]): boolean {
  return basename(path) !== 'watch.json' && run.some((file) => extensionOf(file.path) === extensionOf(path));
}
