import { describe } from 'vitest';
import { lacksPtrace } from '../needs.ts';
import { testFoundCases } from './define-tests.ts';
import { SIMULATED_PROGRAMS } from './found-cases/simulated-programs.ts';

describe.skipIf(await lacksPtrace())("Ordeal agrees with the store's own journal", () =>
  testFoundCases(SIMULATED_PROGRAMS),
);
