/**
 * Assigns process numbers when the history files of one run are joined. The same name or number in two files means the
 * same client, and a file that names no clients is one client. But if their operations overlap, they count as separate
 * clients, because a client does one thing at a time.
 */

import { OperationColumns } from '../columns.ts';
import { checkProcessesAreSequential } from '../formats/builder/sequential-processes.ts';
import { formatNames } from '../lists.ts';
import type { Notation } from '../notation.ts';
import type { MutableOperation } from '../operation.ts';

export interface FileOfRun {
  readonly path: string;
  /** The file's client names, by process number. Its `anonymous` is set if the file names no clients. */
  readonly notation: Notation | undefined;
  readonly isOneClient: boolean;
  /** With the run's times and the file's own process numbers. */
  readonly operations: readonly MutableOperation[];
}

/** One process of one file. */
interface ProcessInFile {
  readonly fullName: string;
  readonly path: string;
  readonly operations: MutableOperation[];
}

const NAMES_IN_NOTE_MAX = 5;

/** Renumbers the processes in place. Returns their names by number, and notes for the user. */
export function joinClients(files: readonly FileOfRun[]): { names: string[]; notes: string[] } {
  const names: string[] = [];
  const joined: string[] = [];
  const keptApart: string[] = [];
  const assignNextNumber = (name: string, operations: readonly MutableOperation[]): void => {
    for (const operation of operations) operation.process = names.length;
    names.push(name);
  };
  for (const [name, parts] of groupByClientName(files)) {
    const all = parts.flatMap(({ operations }) => operations);
    assignNextNumber(name, all);
    // If the merged client's operations overlap, undo the merge and number each part separately.
    if (parts.length > 1 && checkProcessesAreSequential(OperationColumns.of(all)).overlap !== null) {
      names.pop();
      keptApart.push(name);
      for (const { fullName, operations } of parts) assignNextNumber(fullName, operations);
    } else if (parts.some(({ path }) => path !== parts[0]?.path)) joined.push(name);
  }
  return {
    names,
    notes: [
      ...formatNote(joined, 'clients that appear in several files count as one client each'),
      ...formatNote(keptApart, 'clients whose operations overlap count as several, with separate sessions'),
    ],
  };
}

function groupByClientName(files: readonly FileOfRun[]): Map<string, ProcessInFile[]> {
  const byName = new Map<string, ProcessInFile[]>();
  for (const { path, notation, isOneClient, operations } of files) {
    const parts = new Map<number, ProcessInFile>();
    for (const operation of operations) {
      const { process } = operation;
      if (!parts.has(process)) {
        const localName = notation?.clients?.[process] ?? String(process);
        const part = { fullName: `${localName} of ${path}`, path, operations: [] };
        const fileStem = path.replace(/\.(?:[ct]sv|txt|log|edn|\w*jsonl?)(?:\.gz)?$/i, '');
        const name = isOneClient ? fileStem : notation?.anonymous ? part.fullName : localName;
        parts.set(process, part);
        if (!byName.has(name)) byName.set(name, []);
        byName.get(name)?.push(part);
      }
      parts.get(process)?.operations.push(operation);
    }
  }
  return byName;
}

const formatNote = (names: readonly string[], text: string): string[] =>
  names.length === 0 ? [] : [`${text}: ${formatNames(names, NAMES_IN_NOTE_MAX)}`];
