/**
 * A bundle is one trial in a portable file: a header line followed by a compressed results database that holds only
 * that trial. The header identifies the format and has a checksum, so that damage is detected before anything is read.
 */

import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { createTemporaryFolder } from '../../runtime/temporary-folder.ts';
import { emptyBatch, pushOperation } from '../store/batch.ts';
import { makeDirectory } from '../store/directory.ts';
import { removeWhileOpen } from '../store/remove-while-open.ts';
import { readReproCounts } from '../store/repro-counts.ts';
import {
  buildDatabaseImage,
  DATABASE_FILE,
  openResultsDatabase,
  type ResultsDatabase,
} from '../store/results-database.ts';
import { isDiskFullError, StoreError } from '../store/store-error.ts';
import type { TrialRow } from '../store/stored-trial.ts';
import { verifyBundledDatabase } from './contents.ts';

const MAGIC = 'ordeal-bundle 1 sha256 ';
const DIGEST_CHARS = 64;
const HEADER_BYTES = MAGIC.length + DIGEST_CHARS + 1;
/** A bundle unpacks to no more than this. */
const UNPACKED_BYTES_MAX = 2 ** 30;

/** Whether a file starts with the bundle header; false if the file is missing. */
export function isBundle(file: string): boolean {
  try {
    // A history may be too large to read at once.
    const head = Buffer.alloc(MAGIC.length);
    const descriptor = openSync(file, 'r');
    readSync(descriptor, head);
    closeSync(descriptor);
    return head.toString('latin1') === MAGIC;
  } catch {
    return false;
  }
}

/** A file, or its contents with a name for messages. */
export type BundleSource = string | { readonly name: string; readonly bytes: Buffer };

/**
 * The bytes of a finished trial's bundle. It needs no room on any disk. `failure` is the record of the one that it is
 * for, if the trial shows several. Throws StoreError.
 */
export function packBundle(database: ResultsDatabase, id: string, failure?: object): Buffer {
  const trial = stripFilePaths(database.getTrial(id));
  const image = buildDatabaseImage((bundled) => {
    const copy = copyTrial(database, trial, bundled);
    if (failure !== undefined) bundled.failures.saveOfTrial(copy, JSON.stringify(failure));
  });
  const packed = gzipSync(image);
  return Buffer.concat([Buffer.from(`${MAGIC}${digestOf(packed)}\n`, 'latin1'), packed]);
}

/**
 * Atomically writes a finished trial as a bundle, creating the folder if needed. Returns the size in bytes. Throws
 * StoreError.
 */
export function writeBundle(database: ResultsDatabase, id: string, file: string, failure?: object): number {
  const bytes = packBundle(database, id, failure);
  try {
    makeDirectory(dirname(resolve(file)));
    writeFileSync(`${file}.tmp`, bytes);
    renameSync(`${file}.tmp`, file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (existsSync(`${file}.tmp`)) rmSync(`${file}.tmp`);
    throw new StoreError(code === 'ENOSPC' ? 'full' : 'place', `cannot write ${file} (${code}): choose another path`);
  }
  return bytes.length;
}

/**
 * Imports a bundle's trial into a database and returns its id there. A trial that the database already holds only gets
 * the bundle's failure. `accept` may reject a trial by throwing. Throws StoreError if the file is not a bundle,
 * is damaged, has an incompatible version or has invalid contents.
 */
export function readBundle(
  file: BundleSource,
  database: ResultsDatabase,
  accept: (trial: TrialRow) => void = () => {},
): string {
  return withBundle(file, (bundled, trial) => {
    accept(trial);
    const existing = database.listTrials().find((other) => isSameTrial(other, trial));
    if (existing === undefined)
      return database.writeAtomically(() => copyTrial(bundled, stripFilePaths(trial), database));
    const failure = bundled.failures.readOfTrial(trial.id);
    if (failure !== null) database.failures.saveOfTrial(existing.id, failure);
    return existing.id;
  });
}

/** Validates a bundle as `readBundle` does, without importing it. Throws StoreError. */
export function verifyBundle(file: string): void {
  withBundle(file, () => {});
}

/**
 * Opens a bundle as a database of one trial. The unpacked copy is deleted at once, and stays readable while it is open.
 * Throws StoreError.
 */
export function openBundle(file: string): ResultsDatabase {
  return withBundle(file, ({ directory }) => openResultsDatabase(directory, 'read'));
}

/** A command verifies a bundle before it creates a results folder for it, and then imports the same bytes. */
let lastVerifiedDigest: string | undefined;

/** Unpacks a bundle into a temporary database, verifies it, and runs `work` on its trial. */
function withBundle<T>(source: BundleSource, work: (bundled: ResultsDatabase, trial: TrialRow) => T): T {
  const file = typeof source === 'string' ? source : source.name;
  let bytes: Buffer;
  try {
    bytes = typeof source === 'string' ? readFileSync(source) : source.bytes;
  } catch (error) {
    throw new StoreError('missing', `cannot read ${file} (${(error as NodeJS.ErrnoException).code})`);
  }
  if (bytes.subarray(0, MAGIC.length).toString('latin1') !== MAGIC)
    throw new StoreError(
      'not-a-store',
      `${file} is not an Ordeal bundle: \`ordeal export TRIAL --bundle FILE\` makes one`,
    );
  const packed = bytes.subarray(HEADER_BYTES);
  const digest = digestOf(packed);
  if (digest !== bytes.subarray(MAGIC.length, HEADER_BYTES - 1).toString('latin1'))
    throw new StoreError('not-a-store', `${file} is damaged or truncated: its checksum does not match; copy it again`);
  return withTemporaryFolder((directory) => {
    unpackDatabase(packed, join(directory, DATABASE_FILE), file);
    if (digest !== lastVerifiedDigest) verifyBundledDatabase(join(directory, DATABASE_FILE), file);
    lastVerifiedDigest = digest;
    using bundled = openResultsDatabase(directory, 'write');
    return work(bundled, bundled.getTrial('latest'));
  });
}

/** gzip ends with its unpacked size. So a bundle is refused before any memory is taken, or gets just what it states. */
function unpackDatabase(packed: Buffer, target: string, file: string): void {
  const statedBytes = packed.length < 4 ? 0 : packed.readUInt32LE(packed.length - 4);
  if (statedBytes > UNPACKED_BYTES_MAX)
    throw new StoreError('io', `${file} unpacks to more than 1 GiB, which is the limit for a bundle`);
  // With one chunk that has room to spare, zlib need not join several into a copy.
  const options = { maxOutputLength: Math.max(statedBytes, 1), chunkSize: statedBytes + constants.Z_MIN_CHUNK };
  try {
    writeFileSync(target, gunzipSync(packed, options));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const cause = code === 'ERR_BUFFER_TOO_LARGE' ? 'it holds more data than it states' : message;
    throw new StoreError(isDiskFullError(error) ? 'full' : 'io', `cannot unpack ${file}: ${cause}`);
  }
}

/** Copies a judged trial and all its records to another database. Returns its id there. */
export function copyTrial(from: ResultsDatabase, trial: TrialRow, to: ResultsDatabase): string {
  if (trial.verdict === null || trial.outcome === null)
    throw new StoreError(
      'no-such-trial',
      `trial ${trial.id} has no verdict yet: \`ordeal report ${trial.id}\` judges it`,
    );
  const batch = emptyBatch();
  for (const operation of from.readOperations(trial.id)) pushOperation(batch.operations, operation);
  // Push one by one, because spreading could exceed the limit on call arguments.
  for (const fault of from.readFaults(trial.id)) batch.faults.push(fault);
  for (const event of from.readUncheckedNodeEvents(trial.id)) batch.nodeEvents.push(event);
  for (const line of from.readLogLines(trial.id)) batch.logLines.push(line);
  for (const message of from.readMessages(trial.id)) batch.messages.push(message);
  const id = to.createTrial(trial, trial.id);
  to.writeBatch(id, batch);
  const lines = from.readSourceLines(trial.id);
  if (lines !== null) to.writeSourceLines(id, lines);
  const io = from.readIoRecord(trial.id);
  if (io !== undefined) to.writeIoRecord(id, io);
  to.saveVerdict(id, trial.outcome, trial.verdict as object);
  if (trial.anomaly !== null) to.saveAnomaly(id, trial.anomaly);
  to.failures.saveOfTrial(id, from.failures.readOfTrial(trial.id));
  const { durationNs, outcome, traceHash, marks, historyDigest } = trial;
  to.finishTrial(id, { durationNs: durationNs ?? 0, outcome, traceHash, marks, historyDigest });
  for (const count of readReproCounts(from.directory, trial.id)) to.addReproCount(id, count);
  return id;
}

/**
 * Strips file paths: an imported trial must not point at local files that the user never chose to run, or at a
 * configuration that it is to block.
 */
function stripFilePaths(trial: TrialRow): TrialRow {
  const { files, owner: _, huntArgs: __, ...provenance } = trial.provenance;
  if (!Array.isArray(files)) return { ...trial, provenance };
  const filesWithoutPaths = files.map(({ role = null, name = null, sha256 = null }) => ({ role, name, sha256 }));
  return { ...trial, provenance: { ...provenance, files: filesWithoutPaths } };
}

function isSameTrial(a: TrialRow, b: TrialRow): boolean {
  const identity = ({ startedAt, seed, traceHash, spec, durationNs }: TrialRow): string =>
    JSON.stringify([startedAt, seed, traceHash, durationNs, spec]);
  return identity(a) === identity(b);
}

function digestOf(bytes: Buffer): string {
  return createHash('sha256').update(bytes).digest('hex');
}

function withTemporaryFolder<T>(work: (directory: string) => T): T {
  const directory = createTemporaryFolder().path;
  try {
    return work(directory);
  } finally {
    removeWhileOpen(directory);
  }
}
