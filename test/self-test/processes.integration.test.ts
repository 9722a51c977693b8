import { describe } from 'vitest';
import { lacks } from '../needs.ts';
import { testFoundCases } from './define-tests.ts';
import { ON_PROCESSES } from './found-cases/on-processes.ts';

describe.skipIf(lacks('linux'))("Ordeal agrees with the store's own journal", () => testFoundCases(ON_PROCESSES));
