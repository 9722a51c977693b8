/** Lists the mutants of the built-in cluster's source for mutation testing (mutants.ts), using Stryker's mutators. */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Instrumenter } from '@stryker-mutator/instrumenter';
import { ROOT } from './edited-hunt.ts';

const FOLDERS = ['cluster/raft', 'cluster/replica', 'cluster/kv'];
/** Strings are the wording of messages, or codes that the compiler checks. */
const EXCLUDED_MUTATORS = ['StringLiteral'];
/** These replace an operator, which may change how the expression binds. */
const NEED_PARENTHESES = ['LogicalOperator'];

export interface Mutant {
  /**
   * A hash of the path, the line's text and the mutation, so it stays the same while other lines of the file change.
   */
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly original: string;
  readonly replacement: string;
  /** The whole file, mutated. */
  readonly source: string;
}

const digest = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);

/** All mutants, in an order that the seed decides. A change to the code leaves the order of the others as it was. */
export async function listShuffledMutants(seed: number): Promise<Mutant[]> {
  const files = FOLDERS.flatMap((folder) => readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`));
  const mutants = await Promise.all(files.filter((file) => file.endsWith('.ts')).map(listMutantsOfFile));
  return mutants
    .flat()
    .map((mutant) => ({ mutant, rank: Number.parseInt(digest(seed, mutant.id), 16) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ mutant }) => mutant);
}

const silentLogger = new Proxy({} as ConstructorParameters<typeof Instrumenter>[0], { get: () => () => false });

async function listMutantsOfFile(file: string): Promise<Mutant[]> {
  const content = readFileSync(join(ROOT, file), 'utf8');
  const lines = content.split('\n');
  const offsetOf = ({ line, column }: { line: number; column: number }): number =>
    lines.slice(0, line).reduce((sum, { length }) => sum + length + 1, column);
  const { mutants } = await new Instrumenter(silentLogger).instrument([{ name: file, content, mutate: true }], {
    plugins: null,
    excludedMutations: EXCLUDED_MUTATORS,
    ignorers: [],
    legacyDecorators: false,
  });
  const ids = new Set<string>();
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ location: { start, end }, replacement, mutatorName }) => {
      const from = offsetOf(start);
      const to = offsetOf(end);
      const original = content.slice(from, to);
      let id = digest(file, lines[start.line], start.column, original, replacement);
      // A file may hold the same line twice.
      while (ids.has(id)) id = digest(id);
      ids.add(id);
      const insertedCode = NEED_PARENTHESES.includes(mutatorName) ? `(${replacement})` : replacement;
      const source = content.slice(0, from) + insertedCode + content.slice(to);
      return { id, file, line: start.line + 1, original, replacement, source };
    });
}
