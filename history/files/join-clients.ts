/**
 * Decides who is who in the files of one run. The same name or number means the same client, and a file that names no
 * clients is one client. The exception is operations that overlap, because a client does one thing at a time.
 */

import { clientsAtWork } from '../formats/builder/one-at-a-time.ts';
import type { Notation } from '../notation.ts';
import type { MutableOperation } from '../operation.ts';

export interface FileOfRun {
  readonly path: string;
  readonly notation: Notation | undefined;
  readonly isOneClient: boolean;
  /** With the run's times and the file's own process numbers. */
  readonly operations: readonly MutableOperation[];
}

/** One process of one file. */
interface Part {
  readonly fullName: string;
  readonly path: string;
  readonly operations: MutableOperation[];
}

const NAMED_MAX = 5;

/** Renumbers the processes in place. Returns their names by number, and notes for the user. */
export function joinClients(files: readonly FileOfRun[]): { names: string[]; notes: string[] } {
  const names: string[] = [];
  const joined: string[] = [];
  const apart: string[] = [];
  const number = (name: string, operations: readonly MutableOperation[]): void => {
    for (const operation of operations) operation.process = names.length;
    names.push(name);
  };
  for (const [name, parts] of partsByName(files)) {
    const all = parts.flatMap(({ operations }) => operations);
    number(name, all);
    if (parts.length > 1 && clientsAtWork(all).overlap !== null) {
      names.pop();
      apart.push(name);
      for (const { fullName, operations } of parts) number(fullName, operations);
    } else if (parts.some(({ path }) => path !== parts[0]?.path)) joined.push(name);
  }
  return {
    names,
    notes: [
      ...noteOn(joined, 'clients that appear in several files count as one client each'),
      ...noteOn(apart, 'clients whose operations overlap count as several, with separate sessions'),
    ],
  };
}

function partsByName(files: readonly FileOfRun[]): Map<string, Part[]> {
  const byName = new Map<string, Part[]>();
  for (const { path, notation, isOneClient, operations } of files) {
    const parts = new Map<number, Part>();
    for (const operation of operations) {
      const { process } = operation;
      if (!parts.has(process)) {
        const own = notation?.clients?.[process] ?? String(process);
        const part = { fullName: `${own} of ${path}`, path, operations: [] };
        const ofFile = path.replace(/\.(?:[ct]sv|txt|log|edn|\w*jsonl?)(?:\.gz)?$/i, '');
        const name = isOneClient ? ofFile : notation?.anonymous ? part.fullName : own;
        parts.set(process, part);
        if (!byName.has(name)) byName.set(name, []);
        byName.get(name)?.push(part);
      }
      parts.get(process)?.operations.push(operation);
    }
  }
  return byName;
}

const noteOn = (names: readonly string[], text: string): string[] =>
  names.length === 0
    ? []
    : [`${text}: ${names.slice(0, NAMED_MAX).join(', ')}${names.length > NAMED_MAX ? ', …' : ''}`];
