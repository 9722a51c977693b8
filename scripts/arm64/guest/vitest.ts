/**
 * A minimal replacement for Vitest's runner inside the arm64 guest. The real one compiles sources as it goes, with
 * native programs that were built for the host. ../tests.ts bundles the tests with this file in its place.
 */

import { format } from 'node:util';

export { expect } from 'vitest';

// The guest's Node 24 lacks these two.
Map.prototype.getOrInsert ??= function (key, value) {
  return this.getOrInsertComputed(key, () => value);
};
Map.prototype.getOrInsertComputed ??= function (key, compute) {
  if (!this.has(key)) this.set(key, compute(key));
  return this.get(key);
};

type Action = (...row: unknown[]) => unknown;

interface Suite {
  readonly name: string;
  readonly before: Action[];
  readonly members: (Suite | { readonly name: string; readonly test: Action | null })[];
  readonly after: Action[];
  /** These apply to the suite's own tests, not to those of nested suites. */
  readonly beforeEach: Action[];
  readonly afterEach: Action[];
}

const createSuite = (name: string): Suite => ({
  name,
  before: [],
  members: [],
  after: [],
  beforeEach: [],
  afterEach: [],
});

let currentSuite = createSuite('');
/** What to do once the running test has ended. */
const cleanUps: Action[] = [];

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
export const beforeEach = (action: Action) => currentSuite.beforeEach.push(action);
export const afterEach = (action: Action) => currentSuite.afterEach.push(action);
export const onTestFinished = (action: Action) => cleanUps.push(action);
export const it = withVariants((name, test) =>
  currentSuite.members.push({ name: `${currentSuite.name} ${name}`, test }),
);
export const describe = withVariants((name, body) => {
  const outer = currentSuite;
  currentSuite = createSuite(`${outer.name} ${name}`);
  outer.members.push(currentSuite);
  body();
  currentSuite = outer;
});

/** Runs the tests that have been defined, and ends the process. */
export async function runTests(only: RegExp, excluded: RegExp): Promise<never> {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  async function runSuite(suite: Suite): Promise<void> {
    const { before, members, after } = suite;
    for (const action of before) {
      const cleanUp = await action();
      if (typeof cleanUp === 'function') after.push(() => cleanUp());
    }
    for (const member of members) {
      if ('members' in member) await runSuite(member);
      else if (only.test(member.name)) {
        const result =
          member.test === null || excluded.test(member.name) ? 'skipped' : await runTest(member.test, suite);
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

async function runTest(test: Action, suite: Suite): Promise<'passed' | 'failed'> {
  try {
    for (const action of suite.beforeEach) {
      const cleanUp = await action();
      if (typeof cleanUp === 'function') cleanUps.push(() => cleanUp());
    }
    await test();
    return 'passed';
  } catch (error) {
    console.dir(error, { depth: 4 });
    return 'failed';
  } finally {
    for (const action of [...suite.afterEach, ...cleanUps.splice(0).reverse()]) await action();
  }
}
