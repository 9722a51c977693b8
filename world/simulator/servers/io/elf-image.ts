/** Reads a 64-bit little-endian ELF executable by address, as if it were loaded where its linker has placed it. */

interface Segment {
  readonly address: number;
  readonly bytes: Buffer;
  readonly isWritable: boolean;
}

export const WORD_BYTES = 8;

/** The offsets of fields in the structures of elf(5). */
export const FILE_HEADER = {
  entry: 24,
  segments: 32,
  sections: 40,
  segmentCount: 56,
  sectionCount: 60,
  nameSection: 62,
  bytes: 64,
};
const SEGMENT_HEADER = { type: 0, flags: 4, offset: 8, address: 16, size: 32, bytes: 56 };
export const SECTION_HEADER = { name: 0, type: 4, offset: 24, size: 32, bytes: 64 };
const RELOCATION = { address: 0, type: 8, addend: 16, bytes: 24 };
const PT_LOAD = 1;
const PF_W = 2;
const SHT_RELA = 4;
/** R_X86_64_RELATIVE and R_AARCH64_RELATIVE. */
const RELATIVE_TYPES = [8, 1027];
const STRING_BYTES_MAX = 1024;

export const readWord = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32LE(offset) + bytes.readUInt32LE(offset + 4) * 2 ** 32;

/** The constructor and all reads throw RangeError for what lies outside the file. */
export class ElfImage {
  readonly entryAddress: number;
  readonly segments: readonly Segment[];

  /** Changes `file`. */
  constructor(file: Buffer) {
    this.entryAddress = readWord(file, FILE_HEADER.entry);
    this.segments = listHeaders(file, FILE_HEADER.segments, FILE_HEADER.segmentCount, SEGMENT_HEADER.bytes)
      .filter((header) => header.readUInt32LE(SEGMENT_HEADER.type) === PT_LOAD)
      .map((header) => ({
        address: readWord(header, SEGMENT_HEADER.address),
        bytes: contentsOf(file, header, SEGMENT_HEADER),
        isWritable: (header.readUInt32LE(SEGMENT_HEADER.flags) & PF_W) !== 0,
      }));
    for (const header of listHeaders(file, FILE_HEADER.sections, FILE_HEADER.sectionCount, SECTION_HEADER.bytes))
      if (header.readUInt32LE(SECTION_HEADER.type) === SHT_RELA)
        this.#relocate(contentsOf(file, header, SECTION_HEADER));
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

function listHeaders(file: Buffer, startField: number, countField: number, headerBytes: number): Buffer[] {
  const start = readWord(file, startField);
  return Array.from({ length: file.readUInt16LE(countField) }, (_, index) =>
    file.subarray(start + index * headerBytes),
  );
}

function contentsOf(file: Buffer, header: Buffer, fields: { offset: number; size: number }): Buffer {
  const start = readWord(header, fields.offset);
  return file.subarray(start, start + readWord(header, fields.size));
}
