/** Stands in for Vitest's runner, which compiles its sources as it goes, with programs built for the host. */

import { format } from 'node:util';

export { expect } from 'vitest';

type Action = (...row: unknown[]) => unknown;

interface Suite {
  readonly name: string;
  readonly before: Action[];
  readonly members: (Suite | { readonly name: string; readonly test: Action | null })[];
  readonly after: Action[];
}

let current: Suite = { name: '', before: [], members: [], after: [] };

/** Adds `skipIf` and `each`. */
function withVariants(define: (name: string, body: Action) => void) {
  const skip = (name: string) => current.members.push({ name: `${current.name} ${name}`, test: null });
  const withEach = (one: typeof define) =>
    Object.assign(one, {
      each: (rows: readonly unknown[]) => (name: string, body: Action) => {
        for (const row of rows.map((values) => [values].flat()))
          one(format(name, ...row.slice(0, name.split('%').length - 1)), () => body(...row));
      },
    });
  return Object.assign(withEach(define), { skipIf: (skips: boolean) => withEach(skips ? skip : define) });
}

export const beforeAll = (action: Action) => current.before.push(action);
export const afterAll = (action: Action) => current.after.push(action);
export const it = withVariants((name, test) => current.members.push({ name: `${current.name} ${name}`, test }));
export const describe = withVariants((name, body) => {
  const outer = current;
  current = { name: `${outer.name} ${name}`, before: [], members: [], after: [] };
  outer.members.push(current);
  body();
  current = outer;
});

/** Runs the tests that have been defined, and ends the process. */
export async function runTests(only: RegExp, leftOut: RegExp): Promise<never> {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  async function run({ before, members, after }: Suite): Promise<void> {
    for (const action of before) {
      const cleanUp = await action();
      if (typeof cleanUp === 'function') after.push(() => cleanUp());
    }
    for (const member of members) {
      if ('members' in member) await run(member);
      else if (only.test(member.name)) {
        const result = member.test === null || leftOut.test(member.name) ? 'skipped' : await resultOf(member.test);
        counts[result]++;
        console.log(`${result}:${member.name}`);
      }
    }
    for (const action of after.reverse()) await action();
  }
  await run(current);
  console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  process.exit(counts.failed === 0 && counts.passed > 0 ? 0 : 1);
}

async function resultOf(test: Action): Promise<'passed' | 'failed'> {
  try {
    await test();
    return 'passed';
  } catch (error) {
    console.dir(error, { depth: 4 });
    return 'failed';
  }
}
