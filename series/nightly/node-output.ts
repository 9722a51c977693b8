/**
 * Copies a failed trial's log and its nodes' data files into a nightly run's output directory. Someone who downloads
 * that directory from CI can then debug without the results database.
 */

import { isUtf8 } from 'node:buffer';
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { NightlyItem } from '../../history/store/nightly-run.ts';
import { isOutputCopy, nodeFilesOf } from '../../history/store/node-files.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { maskBytes, maskSecrets } from '../../runtime/secrets/mask.ts';
import { writeTrialLog } from '../../trial/log/write.ts';

/** The limit for each trial. A bad run has dozens that fail. */
const MEGABYTES_MAX = 10;
/** GitHub refuses a whole artifact for one of these in a name. */
const FORBIDDEN_NAME_CHARACTERS = /[":<>|*?\r\n]/g;

/** `folder` and the result are relative to `out`. */
export function exportNodeOutput(
  database: ResultsDatabase,
  id: string,
  out: string,
  folder: string,
): Pick<NightlyItem, 'log' | 'nodeFiles'> {
  const log = `${folder}/log.txt`;
  const nodeFiles = `${folder}/nodes`;
  writeTrialLog(database, id, join(out, log));
  copySmallestFiles(nodeFilesOf(database.directory, id), join(out, nodeFiles));
  return existsSync(join(out, nodeFiles)) ? { log, nodeFiles } : { log };
}

/** Copies as many files as fit, and lists the others. Leaves out links, which an upload would follow. */
export function copySmallestFiles(from: string, to: string): void {
  if (!existsSync(from)) return;
  const files: { name: string; bytes: number }[] = [];
  const leftOut: string[] = [];
  // A server that runs as another user may have left files that we cannot read.
  const attempt = (name: string, work: () => void): void => {
    try {
      work();
    } catch (error) {
      leftOut.push(`${name}: ${(error as NodeJS.ErrnoException).code}`);
    }
  };
  const visit = (name: string): void =>
    attempt(name, () => {
      // The log has the same lines, without absolute paths.
      if (isOutputCopy(name)) return;
      const entry = lstatSync(join(from, name));
      if (entry.isDirectory()) for (const child of readdirSync(join(from, name))) visit(posix.join(name, child));
      else if (entry.isFile()) files.push({ name, bytes: entry.size });
      else leftOut.push(`${name}: not a regular file`);
    });
  visit('.');
  if (files.length + leftOut.length > 0) mkdirSync(to, { recursive: true });
  let totalBytes = 0;
  for (const { name, bytes } of files.sort((a, b) => a.bytes - b.bytes)) {
    totalBytes += bytes;
    const target = join(
      to,
      name
        .replace(/^nodes\//, '')
        .replace(FORBIDDEN_NAME_CHARACTERS, (character) => `%${Buffer.from(character).toString('hex')}`),
    );
    if (totalBytes > MEGABYTES_MAX * 1e6)
      leftOut.push(`${name}: ${bytes} bytes, and a trial may keep ${MEGABYTES_MAX} MB`);
    else
      attempt(name, () => {
        mkdirSync(dirname(target), { recursive: true });
        const content = readFileSync(join(from, name));
        if (isUtf8(content) && !content.includes(0)) writeFileSync(target, maskSecrets(content.toString()));
        else
          writeFileSync(target, maskBytes(content.toString('latin1'), { onlyKnownValues: !isUtf8(content) }), 'latin1');
      });
  }
  if (leftOut.length > 0) writeFileSync(join(to, 'left-out.txt'), `${leftOut.join('\n')}\n`);
}
