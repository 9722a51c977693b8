/**
 * A differential test of Ordeal's model of ext4 ("ours") against real ext4: it makes the same file system calls on
 * both, cuts the power, and compares the files. It needs root and a loop device, and touches only images of its own.
 *
 *     node bench/world/ext4/compare.ts [SEQUENCES [FIRST_SEED]]    random sequences; prints each difference, shrunk
 *     node bench/world/ext4/compare.ts 'append a 100, fsync b' …   these sequences; calls.py has the calls
 */

import fs from 'node:fs';
import { release, tmpdir } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { below, between, draws, pick } from '../../../runtime/draw.ts';
import { whyCannotMount } from '../../../world/processes/disk/mount.ts';
import { crashOnExt4, crashOnModel, type FileContents, makeImage } from './crash.ts';

const FILE_NAMES = ['a', 'b', 'c'];
const BLOCK_BYTES = 4096;
/** Real ext4 depends on timing, so a difference counts only if it shows in this many runs. */
const TRIES = 3;

const KINDS = {
  same: 'the same files',
  timing: 'the same in some runs of ext4 only (timing)',
  zeros: 'the same data, but on ext4 a lost append left zeros in the last block (risk of a false pass)',
  keeps: 'ours keeps what ext4 lost (risk of a false pass)',
  loses: 'ours loses what ext4 kept (risk of a false violation)',
  both: 'each keeps something that the other lost',
} as const;

interface Comparison {
  readonly calls: readonly string[];
  readonly kind: keyof typeof KINDS;
  readonly ext4: FileContents;
  readonly ours: FileContents;
}

function drawCalls(seed: number): string[] {
  const draw = draws(seed, 'bench.ext4');
  return Array.from({ length: between(draw(), 4, 24) }, (_, index) => {
    const [name, other] = [0, between(draw(index, 1), 1, 2)].map(
      (by) => FILE_NAMES[(below(draw(index, 2), 3) + by) % 3],
    );
    const offset = below(draw(index, 3), 14_000);
    const length = between(draw(index, 4), 1, 6000);
    const blocks = `${below(draw(index, 3), 5) * BLOCK_BYTES} ${between(draw(index, 4), 1, 2) * BLOCK_BYTES}`;
    return pick(draw(index, 5), [
      ...['create', 'unlink', 'close', 'fsync', 'fdatasync', 'fdatasync'].map((f) => `${f} ${name}`),
      ...['write', 'write', 'mmap'].map((f) => `${f} ${name} ${offset} ${length}`),
      ...['append', 'rewrite'].map((f) => `${f} ${name} ${length}`),
      ...['direct', 'direct', 'fallocate', pick(draw(index, 6), ['reserve', 'punch'])].map(
        (f) => `${f} ${name} ${blocks}`,
      ),
      `truncate ${name} ${pick(draw(index, 6), [0, offset, offset])}`,
      `rename ${name} ${other}`,
      `rename ${name} ${other}`,
      'dirsync',
    ]);
  });
}

/**
 * Whether `files` kept something that `otherFiles` lost: a file's existence or a byte as it was just before the power
 * cut, or a byte from a later call. Later calls write greater bytes.
 */
function keepsMore(files: FileContents, otherFiles: FileContents, beforeCut: FileContents): boolean {
  return FILE_NAMES.some((name) => {
    const content = files[name];
    const otherContent = otherFiles[name];
    const latest = beforeCut[name];
    if (content === undefined || otherContent === undefined)
      return content !== otherContent && (content === undefined) === (latest === undefined);
    return Array.from({ length: Math.max(content.length, otherContent.length) }).some(
      (_, offset) =>
        content[offset] !== otherContent[offset] &&
        otherContent[offset] !== latest?.[offset] &&
        (content[offset] === latest?.[offset] || (content[offset] ?? '') > (otherContent[offset] ?? '')),
    );
  });
}

/** ext4 journals a larger size at once while it stays within the last block, and writes the data later. */
function trimZeroTails(ext4: FileContents, ours: FileContents): FileContents {
  const trimmed = Object.entries(ext4).map(([name, text]) => {
    const size = ours[name]?.length ?? text.length;
    const isTail = text.length <= Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES && /^\0*$/.test(text.slice(size));
    return [name, isTail ? text.slice(0, size) : text];
  });
  return Object.fromEntries(trimmed);
}

async function compare(calls: readonly string[], tries = TRIES): Promise<Comparison> {
  const ours = await crashOnModel(folder, calls);
  const { before, after: ext4 } = await crashOnExt4(folder, calls);
  if (isDeepStrictEqual(ours, ext4)) return { calls, kind: 'same', ext4, ours };
  for (let tried = 1; tried < tries; tried++)
    if (isDeepStrictEqual(ours, (await crashOnExt4(folder, calls)).after)) return { calls, kind: 'timing', ext4, ours };
  const trimmed = trimZeroTails(ext4, ours);
  if (isDeepStrictEqual(ours, trimmed)) return { calls, kind: 'zeros', ext4, ours };
  const keeps = keepsMore(ours, trimmed, before);
  const loses = keepsMore(trimmed, ours, before);
  return { calls, kind: keeps === loses ? 'both' : keeps ? 'keeps' : 'loses', ext4, ours };
}

/** Leaves out each call without which the same kind of difference remains. */
async function shrinkDifference(comparison: Comparison): Promise<Comparison> {
  let smallest = comparison;
  for (let index = comparison.calls.length - 1; index >= 0; index--) {
    const tried = await compare(smallest.calls.toSpliced(index, 1), 1);
    if (tried.kind === comparison.kind) smallest = tried;
  }
  return smallest;
}

function printComparison(title: string, { calls, kind, ext4, ours }: Comparison): void {
  const formatRunLengths = (text: string): string =>
    (text.match(/(.)\1*/gs) ?? ['']).map((run) => `${run.length}×${run[0]?.replace('\0', '0') ?? ''}`).join(' ');
  const formatFiles = (files: FileContents): string[] =>
    Object.entries(files).map(([name, text]) => `${name} [${formatRunLengths(text)}]`);
  console.log(`${title}${KINDS[kind]}\n  calls ${calls.join(', ')}`);
  console.log(`  ext4  ${formatFiles(ext4).join('  ')}\n  ours  ${formatFiles(ours).join('  ')}`);
}

async function compareRandom(count: number, firstSeed: number): Promise<void> {
  const kinds: Comparison['kind'][] = [];
  for (let seed = firstSeed; seed < firstSeed + count && !isInterrupted; seed++) {
    const comparison = await compare(drawCalls(seed));
    kinds.push(comparison.kind);
    if (comparison.kind === 'timing' || comparison.kind === 'zeros')
      console.log(`seed ${seed}: ${KINDS[comparison.kind]}`);
    else if (comparison.kind !== 'same') printComparison(`seed ${seed}: `, await shrinkDifference(comparison));
  }
  console.log(`\n${kinds.length} sequences on Linux ${release()}`);
  for (const [kind, description] of Object.entries(KINDS))
    console.log(`${String(kinds.filter((seen) => seen === kind).length).padStart(5)}  ${description}`);
}

const folder = fs.mkdtempSync(`${tmpdir()}/ordeal-ext4-`);
// Ending at once would leave an image mounted.
let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => (isInterrupted = true));
try {
  const problem =
    whyCannotMount() ??
    (await makeImage(folder).then(
      () => null,
      (error: Error) => `it needs mkfs.ext4, root and a loop device. ${error.message.trim()}`,
    ));
  const [count = '200', firstSeed = '1'] = process.argv.slice(2);
  if (problem !== null) {
    console.error(`Nothing was compared: ${problem}`);
    process.exitCode = 1;
  } else if (/^\d+$/.test(count)) await compareRandom(Number(count), Number(firstSeed));
  else for (const calls of process.argv.slice(2)) printComparison('', await compare(calls.split(/,\s*/)));
} finally {
  fs.rmSync(folder, { recursive: true });
}
