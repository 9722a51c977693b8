import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { git } from '../../../bench/series/week/week.ts';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { COMMAND } from '../../cli/command.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { inProcessShellIn, nightIn, projectWith, read } from '../../project/projects.ts';
import { launchBrowser, openTab, type Tab } from '../../reports/browser.ts';
import { writeSolo } from '../solo-node.ts';

const CONFIG = `system: ../solo.mjs
matrices: [{ world: simulator, faults: [[]], nodes: [1], time: 300ms, rate: 1000, seeds: 1 }]
hunt: { share: 0 }
`;

const findCommands = (text: string): string[] => [...new Set(text.match(/npx ordeal [^`<\n]+/g))];

/** What the page shows, and what its buttons copy. */
async function readPage(tab: Tab, file: string): Promise<string> {
  const { page } = await tab.load(file);
  const copied = await page.evaluate<string[]>('[...document.querySelectorAll(".copy")].map((b) => b.dataset.copy)');
  return [...(await page.locator('code').allTextContents()), ...copied].join('\n');
}

/** Runs each command in a shell, and returns its name and exit code. For a bisection, it returns the commit. */
function pasteCommands(text: string, cwd: string): string[] {
  // The real npx would only add its time to start.
  const bin = scratchDirectory();
  const ordeal = [process.execPath, COMMAND].map(quoteForPosixShell).join(' ');
  writeFileSync(join(bin, 'npx'), `#!/bin/sh\nshift\nexec ${ordeal} "$@"\n`, { mode: 0o755 });
  const env = { ...process.env, PATH: bin + delimiter + process.env.PATH };
  return findCommands(text).map((command) => {
    const { status, stdout, stderr } = spawnSync(command, { cwd, env, shell: true, encoding: 'utf8' });
    if (!command.includes('--bisect-from')) return `${command.split(' ')[2]} ${status}`;
    return `bisect ${/first bad commit: (.*)/.exec(stdout)?.[1] ?? stdout + stderr}`;
  });
}

it.skipIf(lacks('git', 'chromium', 'bash'))(
  'every command of a red nightly run works where its reader is',
  async () => {
    const project = projectWith({ '.github/ordeal.yaml': CONFIG, '.gitignore': 'ordeal-*/\n' });
    const ordeal = inProcessShellIn(project);
    const commit = (subject: string) => git(project, 'commit', '--no-gpg-sign', '--allow-empty', '-am', subject);
    git(project, 'init');
    git(project, 'add', '.', writeSolo(project));
    commit('sound');
    await ordeal('nightly --config .github/ordeal.yaml --seed-of 2026-11-20', 0);
    writeSolo(project, "host.log('asked'); if (operation.f === 'read' && asked > 10) return reply.ok(999999);");
    commit('guilty');
    commit('later');
    const terminal = await ordeal('nightly --config .github/ordeal.yaml --seed-of 2026-11-21 --verbose', 1);
    expect(terminal).toMatch(/New since \w{12}: 1 failure and 2 commits\n +\w{12} later\n +\w{12} guilty\n/);

    const results = join(project, 'ordeal-nightly');
    const clone = scratchDirectory();
    git(project, 'clone', '.', clone);
    const download = join(scratchDirectory(), "Ann's 100% $HOME (1)");
    cpSync(results, download, { recursive: true });
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const tab = await openTab(browser);
    const report = await readPage(tab, join(download, nightIn(project).items[0]?.report ?? ''));
    const index = await readPage(tab, join(download, 'index.html'));
    expect(pasteCommands(report, clone)).toEqual(['repro 1', 'shrink 1', 'logs 0', 'export 0']);
    expect(pasteCommands(index, join(clone, '.github'))).toEqual(['bisect guilty', 'repro 1', 'nightly 1']);

    // Plain text cannot know its location. It has the terminal's commands, for results in the project.
    const texts = [terminal, read(results, 'junit.xml'), read(results, 'summary.md')].join('\n');
    expect(pasteCommands(texts, project).sort()).toEqual(['bisect guilty', 'nightly 1', 'repro 1']);
  },
);
