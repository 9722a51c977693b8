import { describe } from 'vitest';
import { testFoundCases } from './define-tests.ts';
import { SIMULATED_NODES } from './found-cases/simulated-nodes.ts';

describe("Ordeal agrees with the store's own journal", () => testFoundCases(SIMULATED_NODES));
