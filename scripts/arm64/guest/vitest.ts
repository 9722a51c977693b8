/**
 * A minimal replacement for Vitest's runner inside the arm64 guest. The real one compiles sources as it goes, with
 * native programs that were built for the host. ../tests.ts bundles the tests with this file in its place.
 */

import { format } from 'node:util';

export { expect } from 'vitest';

type Action = (...row: unknown[]) => unknown;

interface Suite {
  readonly name: string;
  readonly before: Action[];
  readonly members: (Suite | { readonly name: string; readonly test: Action | null })[];
  readonly after: Action[];
}

let currentSuite: Suite = { name: '', before: [], members: [], after: [] };

/** Adds `skipIf` and `each`. */
function withVariants(define: (name: string, body: Action) => void) {
  const skip = (name: string) => currentSuite.members.push({ name: `${currentSuite.name} ${name}`, test: null });
  const withEach = (register: typeof define) =>
    Object.assign(register, {
      each: (rows: readonly unknown[]) => (name: string, body: Action) => {
        for (const row of rows.map((values) => [values].flat()))
          register(format(name, ...row.slice(0, name.split('%').length - 1)), () => body(...row));
      },
    });
  return Object.assign(withEach(define), { skipIf: (shouldSkip: boolean) => withEach(shouldSkip ? skip : define) });
}

export const beforeAll = (action: Action) => currentSuite.before.push(action);
export const afterAll = (action: Action) => currentSuite.after.push(action);
export const it = withVariants((name, test) =>
  currentSuite.members.push({ name: `${currentSuite.name} ${name}`, test }),
);
export const describe = withVariants((name, body) => {
  const outer = currentSuite;
  currentSuite = { name: `${outer.name} ${name}`, before: [], members: [], after: [] };
  outer.members.push(currentSuite);
  body();
  currentSuite = outer;
});

/** Runs the tests that have been defined, and ends the process. */
export async function runTests(only: RegExp, excluded: RegExp): Promise<never> {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  async function runSuite({ before, members, after }: Suite): Promise<void> {
    for (const action of before) {
      const cleanUp = await action();
      if (typeof cleanUp === 'function') after.push(() => cleanUp());
    }
    for (const member of members) {
      if ('members' in member) await runSuite(member);
      else if (only.test(member.name)) {
        const result = member.test === null || excluded.test(member.name) ? 'skipped' : await runTest(member.test);
        counts[result]++;
        console.log(`${result}:${member.name}`);
      }
    }
    for (const action of after.reverse()) await action();
  }
  await runSuite(currentSuite);
  console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  process.exit(counts.failed === 0 && counts.passed > 0 ? 0 : 1);
}

async function runTest(test: Action): Promise<'passed' | 'failed'> {
  try {
    await test();
    return 'passed';
  } catch (error) {
    console.dir(error, { depth: 4 });
    return 'failed';
  }
}
