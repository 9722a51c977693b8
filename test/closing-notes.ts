/** Ends a run by saying what it left out: the reasons that test/needs.ts printed, each once, and the slower tiers. */

import type { Reporter } from 'vitest/node';

export const SKIPPING = 'skipping the tests that need ';
const INSTALL = 'scripts/install-servers.sh';
/** The two reasons that the script removes. */
export const MISSING = 'it is not installed';
export const CONFINED = 'AppArmor keeps it out of the temporary folder';

export class ClosingNotes implements Reporter {
  readonly #reasons = new Set<string>();

  onUserConsoleLog({ content }: { readonly content: string }): void {
    for (const line of content.split('\n'))
      if (line.startsWith(SKIPPING)) this.#reasons.add(line.slice(SKIPPING.length));
  }

  onTestRunEnd(): void {
    const reasons = [...this.#reasons].sort();
    this.#reasons.clear();
    if (reasons.length > 0) console.log(['Skipped the tests that need:', ...reasons].join('\n  '));
    if (reasons.some((reason) => reason.endsWith(MISSING) || reason.endsWith(CONFINED)))
      console.log(`To install all servers and compilers on Debian or Ubuntu, which needs root:\n  ${INSTALL}`);
    if (process.env.npm_lifecycle_event === 'test')
      console.log(
        'These tests needed only Node. To add servers, ptrace, FUSE, browsers and the self-test:\n  npm run test:all',
      );
  }
}
