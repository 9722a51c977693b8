/** Reads the headers of a 64-bit little-endian ELF file, and its contents on demand, since it can have gigabytes. */

/** Returns fewer bytes if the file ends earlier. */
export type ReadPart = (offset: number, length: number) => Buffer;

interface Part {
  readonly type: number;
  readonly flags: number;
  /** Where it lies in the file, and where it is loaded. */
  readonly offset: number;
  readonly address: number;
  read(): Buffer;
}

export interface Elf {
  readonly entryAddress: number;
  readonly segments: readonly Part[];
  readonly sections: readonly (Part & { readonly name: string })[];
}

export const WORD_BYTES = 8;

const MAGIC = '\x7fELF\x02\x01';
/** The offsets of fields in the structures of elf(5). */
const FILE_HEADER = { entry: 24, nameSection: 62, bytes: 64 };
const SEGMENTS = { start: 32, count: 56, header: { type: 0, flags: 4, offset: 8, address: 16, size: 32, bytes: 56 } };
const SECTIONS = { start: 40, count: 60, header: { type: 4, flags: 8, address: 16, offset: 24, size: 32, bytes: 64 } };

export const readWord = (bytes: Buffer, offset: number): number =>
  bytes.readUInt32LE(offset) + bytes.readUInt32LE(offset + 4) * 2 ** 32;

export const readString = (bytes: Buffer, start = 0): string => bytes.toString('utf8', start, bytes.indexOf(0, start));

/** Leaves out an incomplete last entry. */
export const splitTable = (table: Buffer, entryBytes: number): Buffer[] =>
  Array.from({ length: table.length / entryBytes }, (_, index) => table.subarray(index * entryBytes));

/** Null for a file of another kind. The parts of a buffer share its memory. */
export function parseElf(file: Buffer | ReadPart): Elf | null {
  const read: ReadPart = typeof file === 'function' ? file : (offset, length) => file.subarray(offset, offset + length);
  const head = read(0, FILE_HEADER.bytes);
  if (head.length < FILE_HEADER.bytes || !head.toString('latin1').startsWith(MAGIC)) return null;
  const listParts = ({ start, count, header: fields }: typeof SEGMENTS) =>
    splitTable(read(readWord(head, start), head.readUInt16LE(count) * fields.bytes), fields.bytes).map((header) => ({
      header,
      type: header.readUInt32LE(fields.type),
      flags: header.readUInt32LE(fields.flags),
      offset: readWord(header, fields.offset),
      address: readWord(header, fields.address),
      read: () => read(readWord(header, fields.offset), readWord(header, fields.size)),
    }));
  const sections = listParts(SECTIONS);
  const names = sections[head.readUInt16LE(FILE_HEADER.nameSection)]?.read() ?? Buffer.alloc(0);
  return {
    entryAddress: readWord(head, FILE_HEADER.entry),
    segments: listParts(SEGMENTS),
    // A section's header begins with the offset of its name.
    sections: sections.map((section) => ({ ...section, name: readString(names, section.header.readUInt32LE()) })),
  };
}
