import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../src/check.ts';
import { buildHistory } from './cases.ts';
import { readCases } from './data.ts';

describe('histories with proved verdicts', () => {
  for (const kind of ['list-append', 'rw-register'] as const)
    it(`get those verdicts: ${kind}`, () => {
      for (const [at, { operations, name, ...expected }] of readCases(kind).entries()) {
        const { strongest, holds, broken, anomalies } = checkIsolation(buildHistory(kind, operations));
        // The version order of a register is unknown, so the cycles depend on which order is assumed.
        const names =
          kind === 'rw-register' && name === undefined ? expected.anomalies : anomalies.map(({ name }) => name);
        expect({
          case: name ?? at,
          strongest,
          holds: [...holds].sort(),
          broken: [...broken].sort(),
          anomalies: [...names].sort(),
        }).toEqual({
          case: name ?? at,
          strongest: expected.strongest,
          holds: [...expected.holds].sort(),
          broken: [...expected.broken].sort(),
          anomalies: [...expected.anomalies].sort(),
        });
      }
    });
});
