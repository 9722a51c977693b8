import { describe, expect, it } from 'vitest';
import { whyCertificateInvalid } from '../../src/certificate/verify.ts';
import { checkIsolation } from '../../src/check.ts';
import { STRONG } from '../../src/levels/levels.ts';
import { buildHistory } from '../cases.ts';
import { readCases } from '../data.ts';

describe('a level that holds', () => {
  for (const kind of ['list-append', 'rw-register'] as const)
    it(`is proved by an order that replays: ${kind}`, () => {
      let proved = 0;
      for (const [at, { operations, name }] of readCases(kind).entries()) {
        const history = buildHistory(kind, operations);
        const { strongest, broken, certificate } = checkIsolation(history, { expect: ['prefix'] });
        const ordered = /serializable|snapshot-isolation|^prefix/.test(strongest) && !/parallel/.test(strongest);
        expect({ case: name ?? at, isProved: certificate !== null }).toEqual({ case: name ?? at, isProved: ordered });
        if (certificate === null) continue;
        expect({ case: name ?? at, wrong: whyCertificateInvalid(history, certificate) }).toEqual({
          case: name ?? at,
          wrong: null,
        });
        proved++;
        // The same order must not prove a violated level.
        const claim = { ...certificate, level: 'serializable', strength: STRONG } as const;
        if (broken.length > 0)
          expect({ case: name ?? at, wrong: whyCertificateInvalid(history, claim) }).not.toMatchObject({ wrong: null });
      }
      expect(proved).toBeGreaterThan(40);
    });
});
