/**
 * Holds uploaded files until a child process reads them. Their names are random, so a request never controls a path.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, statSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { listFolderOrEmpty } from '../../runtime/optional-files.ts';
import { requireRoom } from '../full-disk.ts';
import type { ServiceLimits } from '../options.ts';
import { Problem } from '../problem.ts';

/** A subfolder of the results folder. */
export const UPLOADS_FOLDER = 'uploads';

/**
 * Streams a request body to a new file, and returns its name. If the body is too large or the disk is full, deletes
 * the file and throws.
 */
export async function receiveUpload(
  directory: string,
  body: Readable,
  announcedBytes: number | null,
  limits: ServiceLimits,
): Promise<string> {
  const folder = join(directory, UPLOADS_FOLDER);
  const allowedBytes = Math.min(limits.uploadBytesMax, limits.waitingBytesMax - sumFileBytes(folder));
  if (allowedBytes <= 0)
    throw new Problem(503, 'uploads-full', 'too many uploads are waiting to be read', { retryAfter: 30 });
  if (announcedBytes !== null && announcedBytes > allowedBytes) throw createTooLargeProblem(allowedBytes);
  const name = randomBytes(16).toString('hex');
  const path = join(folder, name);
  let bytes = 0;
  const append = async (chunk: Buffer): Promise<void> => {
    // An upload that will not fit must not take the room of running trials first.
    requireRoom(directory, chunk.length + (announcedBytes ?? bytes) - bytes);
    mkdirSync(folder, { recursive: true });
    await appendFile(path, chunk, { mode: 0o600 });
  };
  let writeError: unknown;
  try {
    for await (const chunk of body) {
      bytes += chunk.length;
      if (bytes > allowedBytes) throw createTooLargeProblem(allowedBytes);
      // Read on after an error: a client or proxy that is still sending would see a broken connection, not the answer.
      writeError ??= await append(chunk).catch((error: unknown) => error);
    }
  } catch (error) {
    rmSync(path, { force: true });
    if (error instanceof Problem) throw error;
    throw new Problem(400, 'upload-broken-off', 'the upload was incomplete: send it again');
  }
  if (bytes > 0 && writeError === undefined) return name;
  rmSync(path, { force: true });
  throw writeError ?? new Problem(400, 'empty-upload', 'the body is empty: send the file as the body of the request');
}

export const measureUpload = (directory: string, name: string): number =>
  statSync(join(directory, UPLOADS_FOLDER, name), { throwIfNoEntry: false })?.size ?? 0;

export function removeUpload(directory: string, name: string): void {
  rmSync(join(directory, UPLOADS_FOLDER, name), { force: true });
}

/** Removes files that no task needs, e.g. partial uploads left by a killed service. */
export function removeOtherUploads(directory: string, keep: ReadonlySet<string>): void {
  for (const name of listFolderOrEmpty(join(directory, UPLOADS_FOLDER)))
    if (!keep.has(name)) removeUpload(directory, name);
}

function createTooLargeProblem(bytes: number): Problem {
  return new Problem(
    413,
    'upload-too-large',
    `the limit is ${bytes} bytes: compress the file with gzip, or shorten it`,
  );
}

function sumFileBytes(folder: string): number {
  return listFolderOrEmpty(folder).reduce(
    (sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
}
