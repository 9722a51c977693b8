/** Reads a 64-bit little-endian ELF executable by address, as if it were loaded where its linker has placed it. */

import { parseElf, readWord, WORD_BYTES } from '../../../../runtime/elf.ts';

interface Segment {
  readonly address: number;
  readonly bytes: Buffer;
  readonly isWritable: boolean;
}

const RELOCATION = { address: 0, type: 8, addend: 16, bytes: 24 };
const PT_LOAD = 1;
const PF_W = 2;
const SHT_RELA = 4;
/** R_X86_64_RELATIVE and R_AARCH64_RELATIVE. */
const RELATIVE_TYPES = [8, 1027];
const STRING_BYTES_MAX = 1024;

/** The constructor and all reads throw RangeError for what lies outside the file. */
export class ElfImage {
  readonly entryAddress: number;
  readonly segments: readonly Segment[];

  /** Changes `file`. */
  constructor(file: Buffer) {
    const elf = parseElf(file);
    if (elf === null) throw new RangeError('the executable is no 64-bit ELF file');
    this.entryAddress = elf.entryAddress;
    this.segments = elf.segments
      .filter(({ type }) => type === PT_LOAD)
      .map(({ address, flags, read }) => ({ address, bytes: read(), isWritable: (flags & PF_W) !== 0 }));
    for (const section of elf.sections) if (section.type === SHT_RELA) this.#relocate(section.read());
  }

  contains(address: number, length: number): boolean {
    return this.#findSegment(address, length) !== undefined;
  }

  /** Up to the end of the segment. */
  bytesFrom(address: number): Buffer {
    const segment = this.#findSegment(address, 1);
    if (segment === undefined) throw new RangeError(`the executable has no address ${address}`);
    return segment.bytes.subarray(address - segment.address);
  }

  readUint32(address: number): number {
    return this.bytesFrom(address).readUInt32LE();
  }

  readWord(address: number): number {
    return readWord(this.bytesFrom(address), 0);
  }

  readString(address: number): string {
    const bytes = this.bytesFrom(address);
    return bytes.toString('utf8', 0, Math.min(bytes.indexOf(0), STRING_BYTES_MAX));
  }

  #findSegment(start: number, length: number): Segment | undefined {
    return this.segments.find(({ address, bytes }) => start >= address && start + length <= address + bytes.length);
  }

  /** In a position-independent executable, some linkers leave each pointer at zero for the loader to fill in. */
  #relocate(table: Buffer): void {
    for (let start = 0; start < table.length; start += RELOCATION.bytes) {
      if (!RELATIVE_TYPES.includes(table.readUInt32LE(start + RELOCATION.type))) continue;
      const addend = start + RELOCATION.addend;
      table.copy(this.bytesFrom(readWord(table, start + RELOCATION.address)), 0, addend, addend + WORD_BYTES);
    }
  }
}
