/** Looks for instructions whose results differ between runs, and which the supervisor cannot hide on this machine. */

import fs from 'node:fs';
import { release } from 'node:os';
import path from 'node:path';

/** The processor's random numbers on x86-64, and its own clock on arm64. */
export type InstructionKind = 'random' | 'counter';

/** Which kind this machine cannot hide; null if it hides both. */
export function unhiddenKind(): InstructionKind | null {
  if (process.arch === 'arm64') return release().localeCompare('6.12', 'en', { numeric: true }) < 0 ? 'counter' : null;
  return contentsOf('/proc/cpuinfo').includes(' cpuid_fault') ? null : 'random';
}

/** The first of a program's files that seems to have such instructions. That does not prove that it runs them. */
export function unhiddenInstructions(
  files: readonly string[],
): { readonly kind: InstructionKind; readonly file: string } | null {
  const kind = unhiddenKind();
  if (kind === null) return null;
  const file = files.find((candidate) => {
    const contents = contentsOf(candidate);
    return !isHarmless(candidate, contents) && codeIn(contents).some(kind === 'random' ? drawsRandom : readsCounter);
  });
  return file === undefined ? null : { kind, file };
}

/** The supervisor replaces libstdc++'s function, a variable turns off OpenSSL's, and the loader only times itself. */
function isHarmless(file: string, contents: Buffer): boolean {
  return /^(libstdc\+\+|ld-linux)/.test(path.basename(file)) || contents.includes('OPENSSL_ia32cap');
}

const ELF = { magic: '\x7fELF\x02', headerBytes: 64, sectionsAt: 40, sectionCount: 60 };
const SECTION = { bytes: 64, flags: 8, offset: 24, size: 32, isCode: 4 };

/** The sections of a program or library that hold instructions. Its tables of numbers could look like any. */
function codeIn(file: Buffer): Buffer[] {
  if (file.length < ELF.headerBytes || file.toString('latin1', 0, ELF.magic.length) !== ELF.magic) return [];
  const word = (at: number): number => Number(file.readBigUInt64LE(at));
  const count = file.readUInt16LE(ELF.sectionCount);
  return Array.from({ length: count }, (_, index) => word(ELF.sectionsAt) + index * SECTION.bytes)
    .filter((at) => at + SECTION.bytes <= file.length && word(at + SECTION.flags) & SECTION.isCode)
    .map((at) => file.subarray(word(at + SECTION.offset)).subarray(0, word(at + SECTION.size)));
}

/**
 * A jump, a move or a set that depends on the carry flag, in which RDRAND and RDSEED say whether they succeeded.
 * If 00 or ff follows, the bytes were more likely the distance of a call.
 */
const USES_CARRY = /^(?!00|ff)(..)*(7[23]|0f[489][23])/;

/** The instruction's three bytes alone occur by chance in any large file. */
function drawsRandom(code: Buffer): boolean {
  return placesOf(code, '0fc7').some(
    (at) => (code[at + 2] ?? 0) >= 0xf0 && USES_CARRY.test(code.toString('hex', at + 3, at + 19)),
  );
}

/** A read of CNTVCT_EL0, into any register. */
function readsCounter(code: Buffer): boolean {
  return placesOf(code, 'e03bd5').some((at) => at % 4 === 1 && (code.readUInt8(at - 1) & 0xe0) === 0x40);
}

function placesOf(code: Buffer, hex: string): number[] {
  const places = [];
  for (let at = code.indexOf(hex, 0, 'hex'); at >= 0; at = code.indexOf(hex, at + 1, 'hex')) places.push(at);
  return places;
}

function contentsOf(file: string): Buffer {
  try {
    return fs.statSync(file).isFile() ? fs.readFileSync(file) : Buffer.alloc(0);
  } catch {
    return Buffer.alloc(0);
  }
}
