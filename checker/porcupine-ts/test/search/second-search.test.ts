import { expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import { casRegister } from '../../src/models/register.ts';

it('rejects a timed-out write that is read twice, where the register search alone is stuck among other timeouts', () => {
  const outage = Array.from({ length: 50 }, (_, at) =>
    at % 3 === 0
      ? ({ f: 'write', value: at % 10 } as const)
      : ({ f: 'cas', expected: at % 10, value: (7 * at + Math.floor(at / 10)) % 10 } as const),
  );
  const valuesRead = [99, ...Array.from({ length: 20 }, (_, at) => (3 * at) % 10), 99];
  const history = [
    ...[...outage, { f: 'write', value: 99 } as const].map((input) => ({ input, output: undefined })),
    ...valuesRead.map((output) => ({ input: { f: 'read' } as const, output })),
  ].map((request, id) => ({ ...request, id, process: id, call: id, return: request.output === undefined ? null : id }));
  expect(check(casRegister(), history, { stepsMax: 100_000, explainMax: 0 }).outcome).toBe('violation');
});
