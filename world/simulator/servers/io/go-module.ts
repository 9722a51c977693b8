/**
 * Finds the tables with which a Go program prints its own stacks (.gopclntab), for Go 1.13 and later. They survive
 * stripping. All addresses come from the runtime's `moduledata`, and none from ELF sections: in a program with C parts,
 * Go's code begins after the start of .text, and counting from there gives plausible but wrong lines.
 */

import { readWord, WORD_BYTES } from '../../../../runtime/elf.ts';
import type { ElfImage } from './elf-image.ts';

/** The minor version of Go that introduced a format, or the first one that is supported. */
export type GoTableFormat = 13 | 16 | 18 | 20;

/** The comments give the names in Go's runtime/symtab.go. */
export interface GoModule {
  readonly format: GoTableFormat;
  /** minLC: the unit of distances in code. */
  readonly instructionBytes: number;
  readonly functionCount: number;
  /** ftab: for each function in order, where its code and its description begin. */
  readonly functionIndex: number;
  /** pclntable: the descriptions. */
  readonly functions: number;
  /** funcnametab */
  readonly functionNames: number;
  /** cutab: offsets into `fileNames`. */
  readonly fileIndex: number;
  /** filetab */
  readonly fileNames: number;
  /** pctab: maps from addresses to numbers, such as lines. */
  readonly valueTables: number;
  /** text and gofunc: the bases of code and of functions' data. Both are 0 in formats that hold whole addresses. */
  readonly codeBase: number;
  readonly dataBase: number;
}

const FORMAT_OF_MAGIC = new Map<number, GoTableFormat>([
  [0xfffffffb, 13],
  [0xfffffffa, 16],
  [0xfffffff0, 18],
  [0xfffffff1, 20],
]);
/** Offsets in the tables' header, to which the first word of `moduledata` points. */
const HEADER = { instructionBytes: 6, functionCount: 8, codeBase: 24, bytes: 32 };
/** Positions of words in `moduledata`. Before Go 1.16, most offsets count from the header. */
const OLD_WORDS = { functionNames: 0, fileIndex: 6, fileNames: 0, valueTables: 0, functions: 0, functionIndex: 3 };
const WORDS = { functionNames: 1, fileIndex: 4, fileNames: 7, valueTables: 10, functions: 13, functionIndex: 16 };
const CODE_BASE_WORD = 22;
const DATA_BASE_WORD = { 18: 38, 20: 40 };
const MODULE_WORDS = 48;
/** Earlier versions than 1.13 lack this mark. They have the same magic number, but describe inlining differently. */
const BUILD_INFO_MARK = ' Go buildinf:';

/** Null if the format is unknown. */
export function findGoModule(image: ElfImage): GoModule | null {
  for (const { address, bytes } of image.segments.filter(({ isWritable }) => isWritable)) {
    const firstAligned = -address & (WORD_BYTES - 1);
    for (let start = firstAligned; start + MODULE_WORDS * WORD_BYTES <= bytes.length; start += WORD_BYTES) {
      const module = parseModule(image, (position) => readWord(bytes, start + position * WORD_BYTES));
      if (module !== null) return module.format > 13 || bytes.includes(BUILD_INFO_MARK) ? module : null;
    }
  }
  return null;
}

function parseModule(image: ElfImage, wordAt: (position: number) => number): GoModule | null {
  if (!image.contains(wordAt(0), HEADER.bytes)) return null;
  const header = image.bytesFrom(wordAt(0));
  const format = FORMAT_OF_MAGIC.get(header.readUInt32LE());
  if (format === undefined) return null;
  const words = format === 13 ? OLD_WORDS : WORDS;
  const functionCount = header.readUInt32LE(HEADER.functionCount);
  // A slice's length follows its address. The index has one more entry, for the end of the code.
  if (functionCount === 0 || wordAt(words.functionIndex + 1) !== functionCount + 1) return null;
  const hasBases = format === 18 || format === 20;
  return {
    format,
    instructionBytes: header.readUInt8(HEADER.instructionBytes),
    functionCount,
    functionIndex: wordAt(words.functionIndex),
    functions: wordAt(words.functions),
    functionNames: wordAt(words.functionNames),
    fileIndex: wordAt(words.fileIndex),
    fileNames: wordAt(words.fileNames),
    valueTables: wordAt(words.valueTables),
    codeBase: hasBases ? wordAt(CODE_BASE_WORD) : 0,
    dataBase: hasBases ? findDataBase(header, wordAt, DATA_BASE_WORD[format]) : 0,
  };
}

/**
 * From Go 1.26 on, the header lacks the base of the code, and this word's position varies with the version. But the
 * data then directly follow the descriptions of functions, so it is the nearest address after these.
 */
function findDataBase(header: Buffer, wordAt: (position: number) => number, usualPosition: number): number {
  if (readWord(header, HEADER.codeBase) !== 0) return wordAt(usualPosition);
  const candidates = Array.from({ length: MODULE_WORDS - usualPosition }, (_, index) => wordAt(usualPosition + index));
  return Math.min(...candidates.filter((address) => address > wordAt(WORDS.functions)));
}
