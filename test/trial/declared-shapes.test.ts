import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import type { OperationDeclarations } from '../../history/declarations/declaration.ts';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import { addFile, addWorkload, own, ownSpec } from '../own-definitions.ts';
import { simulateAfterPreflight } from './with-preflight.ts';

const system = fileURLToPath(new URL('stores/copying.mjs', import.meta.url));
await addFile('system', system);

const DECLARED = {
  copy: { argument: { to: 'key' } },
  fetch: { readOnly: true, answer: { key: 'key', held: 'value' } },
} as const;

const addCopies = (operations?: OperationDeclarations) =>
  addWorkload('copies', {
    name: 'copies',
    ...(operations && { operations }),
    last: (keys) => keys.map((key) => ({ f: 'fetch', key: `x/${key}` })),
    next({ draw, key, unique }) {
      const source = `x/${key()}`;
      if (draw(2) === 0) return { f: 'fetch', key: draw(2) === 0 ? source : `${source}/copy` };
      if (draw(3) === 0) return { f: 'copy', key: source, value: { to: `${source}/copy` } };
      return { f: 'store', key: source, value: unique('all') };
    },
    judge: (history) =>
      history.flatMap((call) => {
        if (call.f !== 'fetch' || call.outcome !== 'ok') return [];
        const { key, held } = call.result as { key: string; held: unknown };
        const wasStored = history.some((store) => store.value === held && store.key === key.replace('/copy', ''));
        return key === call.key && (held === null || wasStored) ? [] : [{ text: 'never stored', operations: [call] }];
      }),
  });

it.each([
  [{}, {}, 'pass', /^$/],
  [{ keysCutAt: 50 }, {}, 'violation', /^$/],
  [{ valuesCutAt: 127 }, {}, 'violation', /^$/],
  [{ valueMax: 130 }, {}, 'pass', /^values over 128 bytes/],
  [{ readableMax: 130 }, {}, 'violation', /^$/],
  [{ returnsPrevious: true }, {}, 'pass', /^$/],
  [{}, { copy: {} }, 'pass', /^$/],
  [{}, { fetch: { readOnly: true } }, 'unknown', /where the answer of fetch has keys and values/],
])("a user's workload on a store with %j, declared with %j, is a %s", async (options, changes, outcome, text) => {
  const workload = addCopies({ ...DECLARED, ...changes });
  const shapes = { keyPrefixBytes: 62, valueBytes: [31, 128, 256, 4096] };
  const trial = { seed: 1, world: 'simulator', faults: [], timeMs: 1500 };
  const { verdict } = await simulateAfterPreflight(ownSpec({ ...trial, system, workload, options, shapes }));
  expect(verdict.coverage?.noLargeValues ?? verdict.reasons.join()).toMatch(text);
  expect(verdict.outcome, verdict.reasons.join()).toBe(outcome);
});

it.each([
  { kind: 'servers', world: 'simulator' },
  { kind: 'processes', world: 'processes' },
] as const)("a hunt of $kind draws shapes for a user's workload only if it declares its operations", (kind) => {
  const hasShapes = (workload: string): boolean => {
    const plan = { workloads: [workload], sizes: [1], faults: ['kill'], timeMs: null, leftOut: {} };
    const hunt = { ...kind, target: { system: 'etcd', workload, ...own }, bugs: [], plan };
    return Array.from({ length: 14 }, (_, seed) => buildSeedSpec(seed, hunt)).some(({ shapes }) => shapes);
  };
  expect(hasShapes(addCopies(DECLARED))).toBe(true);
  expect(hasShapes(addCopies())).toBe(false);
});
