/** A store of one node, and the bugs that it can have. A trial shows at most one, so its verdict tells which. */

import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { draws } from '../../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';

/** What a trial needs to show each bug. The first that fits shows, so no wrong answer hides a crash or a loss. */
const CONDITIONS = {
  'crash-on-write': () => true,
  'crash-on-append': ({ workload }) => workload === 'list-append',
  'lost-writes': ({ workload, schedule }) => workload === 'register' && schedule.some(({ kind }) => kind === 'kill'),
  'garbled-reads': ({ workload, options }) => workload === 'register' && options?.cache === true,
  'doubled-appends': ({ workload }) => workload === 'list-append',
} satisfies Record<string, (spec: CompleteSpec) => boolean>;

export type Bug = keyof typeof CONDITIONS;
export const BUGS = Object.keys(CONDITIONS) as Bug[];

/** A frequent bug shows in two seeds of three. A rare one shows only in the seed in which it was first seen. */
export interface PresentBug {
  readonly isRare: boolean;
  seed?: number;
}
export type PresentBugs = { readonly [bug in Bug]?: PresentBug };

/** A rare bug takes the seed of a trial that `mayFind` it. */
export function chooseBug(present: PresentBugs, spec: CompleteSpec, mayFind: boolean): Bug | undefined {
  if (spec.onlyPreflight) return undefined;
  return BUGS.find((name) => {
    const bug = present[name];
    if (bug === undefined || !CONDITIONS[name](spec)) return false;
    if (!bug.isRare) return draws(spec.seed, name)() % 3 > 0;
    if (mayFind && draws(spec.seed, name)() % 2 === 0) bug.seed ??= spec.seed;
    return bug.seed === spec.seed;
  });
}

/** The bug of the trial under way, which the system file reads. */
export const switches: { bug?: Bug | undefined } = {};

export const formatSystemFile = (name: string): string => `export default {
  name: '${name}',
  nodes: 1,
  operations: ['read', 'write', 'txn'],
  options: { cache: false, unsafe: false },
  limits: { valueBytes: 0, keyBytes: 20, keyCount: 100 },
  start(host) {
    const { bug } = switches;
    const saved = bug === 'lost-writes' ? null : host.disk.read('data');
    const values = new Map(saved === null ? [] : JSON.parse(new TextDecoder().decode(saved)));
    const waiting = [];
    let reads = 0;
    function write(key, value) {
      if (bug === 'crash-on-write') throw new Error('the index is corrupt');
      values.set(key, value);
      return null;
    }
    function append(key, value) {
      if (bug === 'crash-on-append') throw new Error('the list is full');
      values.set(key, [...(values.get(key) ?? []), value, ...(bug === 'doubled-appends' ? [value] : [])]);
      return value;
    }
    function apply({ f, key, value }) {
      if (f === 'write') return write(key, value);
      if (f === 'read') return bug === 'garbled-reads' && values.has(key) && ++reads % 5 === 0 ? -7 : (values.get(key) ?? null);
      return value.map(([f, key, value]) => [f, key, f === 'r' ? (values.get(key) ?? null) : append(key, value)]);
    }
    function serve() {
      const batch = waiting.map(([operation, reply]) => [apply(operation), reply]);
      host.disk.replace('data', new TextEncoder().encode(JSON.stringify([...values])), () => {
        for (const [result, reply] of batch) host.after(30e6, () => reply.ok(result));
        waiting.splice(0, batch.length);
        if (waiting.length > 0) serve();
      });
    }
    return { request: (operation, reply) => waiting.push([operation, reply]) === 1 && serve() };
  },
};
`;

/** Unlike an import, this sees every edit. */
export const evaluateSystemFile = async (filename: string) => ({
  default: compileFunction(readFileSync(filename, 'utf8').replace('export default', 'return'), ['switches'], {
    filename,
  })(switches),
});
