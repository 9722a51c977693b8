/** Finds out whether a 64-bit ELF file has symbols. It reads only small parts, since such files can have gigabytes. */

import fs from 'node:fs';
import path from 'node:path';
import { type Elf, parseElf, readString, splitTable } from '../../runtime/elf.ts';
import { isFile } from '../../runtime/optional-files.ts';

/** By their names. */
type Sections = ReadonlyMap<string, Elf['sections'][number]>;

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

function readSections(file: string): Sections | null {
  const elf = parseElf((offset, length) => readPart(file, offset, length));
  return elf && new Map(elf.sections.map((section) => [section.name, section]));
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
