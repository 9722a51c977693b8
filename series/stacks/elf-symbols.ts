/** Finds out whether a 64-bit ELF file has symbols. It reads only small parts, since such files can have gigabytes. */

import fs from 'node:fs';
import path from 'node:path';
import { isFile } from '../../runtime/optional-files.ts';
import { FILE_HEADER, readWord, SECTION_HEADER } from '../../world/simulator/servers/io/elf-image.ts';

/** By their names. */
type Sections = ReadonlyMap<string, { readonly offset: number; read(): Buffer }>;

const MAGIC = '\x7fELF\x02\x01';
const READ_BYTES_MAX = 2 ** 22;
const SYMBOL = { info: 4, section: 6, bytes: 24 };
const GLOBAL_FUNCTION = 0x12;
/** Servers that load modules, such as Redis and PostgreSQL, export most of their functions even if stripped. */
const EXPORTED_FUNCTIONS_MIN = 100;
const BUILD_ID_OFFSET = 16;
const DEBUG_FOLDER = '/usr/lib/debug';

/** Null if the file is missing, damaged or of another kind. */
export function findSymbols(file: string): 'all' | 'exported' | 'none' | null {
  try {
    const sections = isFile(file) ? readSections(file) : null;
    if (sections === null) return null;
    if (sections.has('.symtab') || listDebugFiles(file, sections).some(isFile)) return 'all';
    return countExportedFunctions(sections) >= EXPORTED_FUNCTIONS_MIN ? 'exported' : 'none';
  } catch {
    return null;
  }
}

/** Where the code begins in the file. */
export const findTextOffset = (file: string): number | undefined => readSections(file)?.get('.text')?.offset;

function readPart(file: string, offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(Math.min(length, READ_BYTES_MAX));
  const descriptor = fs.openSync(file, 'r');
  try {
    return bytes.subarray(0, fs.readSync(descriptor, bytes, 0, bytes.length, offset));
  } finally {
    fs.closeSync(descriptor);
  }
}

const readString = (bytes: Buffer, start = 0): string => bytes.toString('utf8', start, bytes.indexOf(0, start));

const splitTable = (table: Buffer, entryBytes: number): Buffer[] =>
  Array.from({ length: table.length / entryBytes }, (_, index) => table.subarray(index * entryBytes));

function readSections(file: string): Sections | null {
  const head = readPart(file, 0, FILE_HEADER.bytes);
  if (!head.toString('latin1').startsWith(MAGIC)) return null;
  const tableBytes = head.readUInt16LE(FILE_HEADER.sectionCount) * SECTION_HEADER.bytes;
  const table = readPart(file, readWord(head, FILE_HEADER.sections), tableBytes);
  const sections = splitTable(table, SECTION_HEADER.bytes).map((header) => ({
    nameOffset: header.readUInt32LE(SECTION_HEADER.name),
    offset: readWord(header, SECTION_HEADER.offset),
    read: () => readPart(file, readWord(header, SECTION_HEADER.offset), readWord(header, SECTION_HEADER.size)),
  }));
  const names = sections[head.readUInt16LE(FILE_HEADER.nameSection)]?.read();
  return new Map(names && sections.map((section) => [readString(names, section.nameOffset), section]));
}

/** The places of "Debugging Information in Separate Files", in gdb's manual. */
function listDebugFiles(file: string, sections: Sections): string[] {
  const buildId = sections.get('.note.gnu.build-id')?.read().toString('hex', BUILD_ID_OFFSET);
  const link = sections.get('.gnu_debuglink')?.read();
  const folder = path.dirname(fs.realpathSync(file));
  const linkFolders = [folder, `${folder}/.debug`, `${DEBUG_FOLDER}${folder}`];
  return [
    ...(buildId ? [`${DEBUG_FOLDER}/.build-id/${buildId.slice(0, 2)}/${buildId.slice(2)}.debug`] : []),
    ...(link ? linkFolders.map((linkFolder) => path.join(linkFolder, readString(link))) : []),
  ].filter((debugFile) => debugFile !== file);
}

function countExportedFunctions(sections: Sections): number {
  return splitTable(sections.get('.dynsym')?.read() ?? Buffer.alloc(0), SYMBOL.bytes).filter(
    (symbol) => symbol[SYMBOL.info] === GLOBAL_FUNCTION && symbol.readUInt16LE(SYMBOL.section) !== 0,
  ).length;
}
