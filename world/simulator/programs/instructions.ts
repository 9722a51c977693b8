/**
 * Scans a program's ELF files for CPU instructions whose results differ between runs, and which the tracer cannot hide
 * on this machine. When two runs of a seed diverge, this names a likely cause.
 */

import { release } from 'node:os';
import path from 'node:path';
import { parseElf } from '../../../runtime/elf.ts';
import { isFile, tryReadFile } from '../../../runtime/optional-files.ts';

/** The processor's random numbers on x86-64, and its own clock on arm64. */
export type InstructionKind = 'random' | 'counter';

/** Which kind this machine cannot hide; null if it hides both. */
export function findUnhiddenKind(): InstructionKind | null {
  if (process.arch === 'arm64') return release().localeCompare('6.12', 'en', { numeric: true }) < 0 ? 'counter' : null;
  return readFileOrEmpty('/proc/cpuinfo').includes(' cpuid_fault') ? null : 'random';
}

/** The first of a program's files that seems to have such instructions. That does not prove that it runs them. */
export function findUnhiddenInstructions(
  files: readonly string[],
): { readonly kind: InstructionKind; readonly file: string } | null {
  const kind = findUnhiddenKind();
  if (kind === null) return null;
  const file = files.find((candidate) => {
    const contents = readFileOrEmpty(candidate);
    return (
      !isHarmless(candidate, contents) &&
      findCodeSections(contents).some(kind === 'random' ? hasRdrand : hasCounterRead)
    );
  });
  return file === undefined ? null : { kind, file };
}

/** The tracer replaces libstdc++'s function, a variable turns off OpenSSL's, and the loader only times itself. */
function isHarmless(file: string, contents: Buffer): boolean {
  return /^(libstdc\+\+|ld-linux)/.test(path.basename(file)) || contents.includes('OPENSSL_ia32cap');
}

const SHF_EXECINSTR = 4;

/** The executable sections of an ELF file. Data sections are skipped, because their bytes could match by chance. */
function findCodeSections(file: Buffer): Buffer[] {
  return (parseElf(file)?.sections ?? []).filter(({ flags }) => flags & SHF_EXECINSTR).map(({ read }) => read());
}

/**
 * A jump, a move or a set that depends on the carry flag, in which RDRAND and RDSEED say whether they succeeded.
 * If 00 or ff follows, the bytes were more likely the distance of a call.
 */
const USES_CARRY = /^(?!00|ff)(..)*(7[23]|0f[489][23])/;

/** RDRAND and RDSEED are 0f c7 f0 to ff. Those bytes occur by chance in any large file, so a carry test must follow. */
function hasRdrand(code: Buffer): boolean {
  return findOffsets(code, '0fc7').some(
    (offset) => (code[offset + 2] ?? 0) >= 0xf0 && USES_CARRY.test(code.toString('hex', offset + 3, offset + 19)),
  );
}

/** Looks for `mrs xN, CNTVCT_EL0`: the aligned little-endian word 0xd53be040, with N in its lowest five bits. */
function hasCounterRead(code: Buffer): boolean {
  return findOffsets(code, 'e03bd5').some((offset) => offset % 4 === 1 && (code.readUInt8(offset - 1) & 0xe0) === 0x40);
}

function findOffsets(code: Buffer, hex: string): number[] {
  const offsets = [];
  for (let offset = code.indexOf(hex, 0, 'hex'); offset >= 0; offset = code.indexOf(hex, offset + 1, 'hex'))
    offsets.push(offset);
  return offsets;
}

function readFileOrEmpty(file: string): Buffer {
  return (isFile(file) ? tryReadFile(file) : null) ?? Buffer.alloc(0);
}
