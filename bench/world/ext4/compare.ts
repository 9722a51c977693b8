/**
 * Compares what Ordeal's disk and real ext4 keep after a power cut. It needs root and a loop device, and touches only
 * images of its own.
 *
 *     npx tsx bench/world/ext4/compare.ts [SEQUENCES [FIRST_SEED]]      random sequences; each difference is shrunk and
 *     printed
 *     npx tsx bench/world/ext4/compare.ts 'append a 100, fsync b' …     these sequences; calls.py has the calls
 */

import fs from 'node:fs';
import { release, tmpdir } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { below, between, draws, pick } from '../../../seed/draw.ts';
import { whyCannotMount } from '../../../world/processes/disk/mount.ts';
import { type Files, makeImage, onExt4, onOurs } from './crash.ts';

const NAMES = ['a', 'b', 'c'];
const BLOCK_BYTES = 4096;
/** ext4 gets this many tries to end as ours did, before a difference counts. */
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
  readonly ext4: Files;
  readonly ours: Files;
}

function sequence(seed: number): string[] {
  const draw = draws(seed, 'bench.ext4');
  return Array.from({ length: between(draw(), 4, 24) }, (_, index) => {
    const [name, other] = [0, between(draw(index, 1), 1, 2)].map((by) => NAMES[(below(draw(index, 2), 3) + by) % 3]);
    const at = below(draw(index, 3), 14_000);
    const length = between(draw(index, 4), 1, 6000);
    const blocks = `${below(draw(index, 3), 5) * BLOCK_BYTES} ${between(draw(index, 4), 1, 2) * BLOCK_BYTES}`;
    return pick(draw(index, 5), [
      ...['create', 'unlink', 'close', 'fsync', 'fdatasync', 'fdatasync'].map((f) => `${f} ${name}`),
      ...['write', 'write', 'mmap'].map((f) => `${f} ${name} ${at} ${length}`),
      ...['append', 'rewrite'].map((f) => `${f} ${name} ${length}`),
      ...['direct', 'direct', 'fallocate', pick(draw(index, 6), ['reserve', 'punch'])].map(
        (f) => `${f} ${name} ${blocks}`,
      ),
      `truncate ${name} ${pick(draw(index, 6), [0, at, at])}`,
      `rename ${name} ${other}`,
      `rename ${name} ${other}`,
      'dirsync',
    ]);
  });
}

/** Whether `one` has a name or a byte as the program left it, or from a later call, where `other` has not. */
function keepsMore(one: Files, other: Files, before: Files): boolean {
  return NAMES.some((name) => {
    const mine = one[name];
    const theirs = other[name];
    const last = before[name];
    if (mine === undefined || theirs === undefined)
      return mine !== theirs && (mine === undefined) === (last === undefined);
    return Array.from({ length: Math.max(mine.length, theirs.length) }).some(
      (_, at) =>
        mine[at] !== theirs[at] &&
        theirs[at] !== last?.[at] &&
        (mine[at] === last?.[at] || (mine[at] ?? '') > (theirs[at] ?? '')),
    );
  });
}

/** ext4 journals a larger size at once while it stays within the last block, and writes the data later. */
function withoutZeroTails(ext4: Files, ours: Files): Files {
  const trimmed = Object.entries(ext4).map(([name, text]) => {
    const size = ours[name]?.length ?? text.length;
    const isTail = text.length <= Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES && /^\0*$/.test(text.slice(size));
    return [name, isTail ? text.slice(0, size) : text];
  });
  return Object.fromEntries(trimmed);
}

async function compare(calls: readonly string[], tries = TRIES): Promise<Comparison> {
  const ours = await onOurs(folder, calls);
  const { before, after: ext4 } = await onExt4(folder, calls);
  if (isDeepStrictEqual(ours, ext4)) return { calls, kind: 'same', ext4, ours };
  for (let tried = 1; tried < tries; tried++)
    if (isDeepStrictEqual(ours, (await onExt4(folder, calls)).after)) return { calls, kind: 'timing', ext4, ours };
  const trimmed = withoutZeroTails(ext4, ours);
  if (isDeepStrictEqual(ours, trimmed)) return { calls, kind: 'zeros', ext4, ours };
  const keeps = keepsMore(ours, trimmed, before);
  const loses = keepsMore(trimmed, ours, before);
  return { calls, kind: keeps === loses ? 'both' : keeps ? 'keeps' : 'loses', ext4, ours };
}

/** Leaves out each call without which the same kind of difference remains. */
async function shrunk(found: Comparison): Promise<Comparison> {
  let smallest = found;
  for (let index = found.calls.length - 1; index >= 0; index--) {
    const tried = await compare(smallest.calls.toSpliced(index, 1), 1);
    if (tried.kind === found.kind) smallest = tried;
  }
  return smallest;
}

function print(title: string, { calls, kind, ext4, ours }: Comparison): void {
  const runs = (text: string): string =>
    (text.match(/(.)\1*/gs) ?? ['']).map((run) => `${run.length}×${run[0]?.replace('\0', '0') ?? ''}`).join(' ');
  const words = (files: Files): string[] => Object.entries(files).map(([name, text]) => `${name} [${runs(text)}]`);
  console.log(`${title}${KINDS[kind]}\n  calls ${calls.join(', ')}`);
  console.log(`  ext4  ${words(ext4).join('  ')}\n  ours  ${words(ours).join('  ')}`);
}

async function compareRandom(count: number, firstSeed: number): Promise<void> {
  const kinds: Comparison['kind'][] = [];
  for (let seed = firstSeed; seed < firstSeed + count && !isInterrupted; seed++) {
    const found = await compare(sequence(seed));
    kinds.push(found.kind);
    if (found.kind === 'timing' || found.kind === 'zeros') console.log(`seed ${seed}: ${KINDS[found.kind]}`);
    else if (found.kind !== 'same') print(`seed ${seed}: `, await shrunk(found));
  }
  console.log(`\n${kinds.length} sequences on Linux ${release()}`);
  for (const [kind, words] of Object.entries(KINDS))
    console.log(`${String(kinds.filter((one) => one === kind).length).padStart(5)}  ${words}`);
}

const folder = fs.mkdtempSync(`${tmpdir()}/ordeal-ext4-`);
// Ending at once would leave an image mounted.
let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => (isInterrupted = true));
try {
  const refusal =
    whyCannotMount() ??
    (await makeImage(folder).then(
      () => null,
      (error: Error) => `it needs mkfs.ext4, root and a loop device. ${error.message.trim()}`,
    ));
  const [count = '200', firstSeed = '1'] = process.argv.slice(2);
  if (refusal !== null) {
    console.error(`Nothing was compared: ${refusal}`);
    process.exitCode = 1;
  } else if (/^\d+$/.test(count)) await compareRandom(Number(count), Number(firstSeed));
  else for (const calls of process.argv.slice(2)) print('', await compare(calls.split(/,\s*/)));
} finally {
  fs.rmSync(folder, { recursive: true });
}
