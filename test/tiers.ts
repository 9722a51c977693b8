/**
 * A test file's name says when and how it runs: `SUBJECT[.isolated][.TIER].test.ts`. CONTRIBUTING.md describes the
 * tiers.
 */

import { readdirSync } from 'node:fs';
import { sep } from 'node:path';

export const TIERS = ['unit', 'smoke', 'integration', 'sanitizers', 'serial'] as const;
export type Tier = (typeof TIERS)[number];

export interface TestFile {
  /** Relative to the checkout, with forward slashes. */
  readonly path: string;
  readonly tier: Tier;
  /** The file replaces modules, timers or the environment, so it gets a process of its own. The others share theirs. */
  readonly isIsolated: boolean;
}

const FOLDERS = ['checker', 'examples', 'test'];
const NAME = /(?:^|\/)[^./]+(?<isolated>\.isolated)?(?:\.(?<tier>smoke|integration|serial))?\.test\.ts$/;

export function listTestFiles(): TestFile[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(new URL(`../${folder}`, import.meta.url), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
      .map((name) => classifyTestFile(`${folder}/${name.replaceAll(sep, '/')}`)),
  );
}

/** Throws for a misspelt tier, which would otherwise put a slow file among the unit tests. */
export function classifyTestFile(path: string): TestFile {
  const parts = NAME.exec(path)?.groups;
  if (parts === undefined)
    throw new Error(`${path}: name a test file SUBJECT[.isolated][.smoke|.integration|.serial].test.ts`);
  // Users copy the examples, so these keep plain names.
  const defaultTier = path.startsWith('examples/') ? 'integration' : 'unit';
  return { path, tier: (parts.tier as Tier | undefined) ?? defaultTier, isIsolated: parts.isolated !== undefined };
}

/** The integration tests of the simulator's C run a second time, under AddressSanitizer and UBSan. */
export function isInTier(file: TestFile, tier: Tier): boolean {
  if (tier === 'sanitizers') return file.tier === 'integration' && file.path.startsWith('test/world/simulator/');
  return file.tier === tier;
}

declare module 'vitest' {
  interface ProvidedContext {
    readonly tier: Tier;
  }
}
