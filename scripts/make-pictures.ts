/**
 * Takes the pictures in docs/: `node scripts/make-pictures.ts [FILE…]`. Each shows the page of a real run, so the
 * servers must be installed. Uses the same browser as the tests.
 */

import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { BLOCKS } from '../test/manual/tutorial-page.ts';
import { launchBrowser, openFile } from '../test/reports/browser.ts';
import { MISTAKES, writeEdited } from '../test/systems/define/raft/mistakes.ts';

interface Picture {
  readonly file: string;
  /** The arguments of the ordeal command that writes the page. */
  readonly command: string;
  /** Default: down to the end of a violation's proof. */
  readonly height?: number;
  /** Selector of the part to show. Default: the top of the page. */
  readonly part?: string;
}

const STALE_READ = 'run --system etcd --set reads=serializable --faults partition';
const PICTURES: readonly Picture[] = [
  { file: 'planted-bug.png', command: 'run --bug leader-local-read --seed 1' },
  { file: 'report.png', command: STALE_READ },
  { file: 'timeline.png', command: STALE_READ, height: 900, part: '#timeline' },
  {
    file: 'loss.png',
    command: 'run --system redis --nodes 1 --faults power --time 6s --workload set --set appendfsync=everysec',
  },
  {
    file: 'cycle.png',
    command:
      'run --system postgres --workload list-append --faults none --time 4s --set isolation=repeatable-read --expect serializable',
  },
  { file: 'raft.png', command: 'hunt --system ./raft.js' },
  { file: 'tutorial.png', command: 'hunt --system ./system.mjs --world processes --faults kill --no-shrink' },
  // This one needs etcd 3.4.16 first on the PATH.
  { file: 'value-path.png', command: 'run --spec etcd-lost-write.json', height: 900, part: '#events > .sequence' },
  { file: 'comparison.png', command: 'compare redis redis:wait=1 etcd raft --workload set', height: 1240 },
  { file: 'isolation.png', command: 'isolation postgres mariadb', height: 770 },
];

const ordeal = fileURLToPath(new URL('../bin/ordeal.mjs', import.meta.url));
const requestedFiles = process.argv.slice(2);
const pagesByCommand = new Map<string, string>();
const outputFolder = fileURLToPath(new URL('../docs/pictures/', import.meta.url));
mkdirSync(outputFolder, { recursive: true });
const workFolder = mkdtempSync(join(tmpdir(), 'ordeal-pictures-'));
writeEdited(join(workFolder, 'raft.js'), [MISTAKES['log-check-by-length']?.edit ?? ['', '']]);
for (const { file, text } of BLOCKS) if (file !== undefined) writeFileSync(join(workFolder, file), text);
copyFileSync(new URL('etcd-lost-write.json', import.meta.url), join(workFolder, 'etcd-lost-write.json'));
const browser = await launchBrowser();
try {
  for (const picture of PICTURES)
    if (requestedFiles.length === 0 || requestedFiles.includes(picture.file)) await takePicture(picture);
} finally {
  await browser.close();
  rmSync(workFolder, { recursive: true, force: true });
}

/** Runs the command, and returns the last page that it names. */
function generatePage(command: string): string {
  const { stdout, stderr } = spawnSync(process.execPath, [ordeal, ...command.split(' ')], {
    cwd: workFolder,
    encoding: 'utf8',
  });
  // The README quotes the output that belongs to its picture.
  console.log(stdout);
  const page = stdout.match(/\S+\.html/g)?.at(-1);
  if (page === undefined) throw new Error(`ordeal ${command} wrote no page: ${stdout}${stderr}`);
  return resolve(workFolder, page);
}

async function takePicture({ file, command, height, part }: Picture): Promise<void> {
  const path = pagesByCommand.get(command) ?? generatePage(command);
  pagesByCommand.set(command, path);
  const { page, troubles } = await openFile(browser, path, { width: 1120, height: height ?? 1200, dark: false }, '');
  if ((await page.locator('script').count()) > 0) await page.waitForSelector('html[data-ready]');
  if (troubles.length > 0) throw new Error(`${file}: ${troubles.join('; ')}`);
  const outputFile = join(outputFolder, file);
  const proof = height === undefined ? await page.locator('.proof').boundingBox() : null;
  if (proof !== null) await page.setViewportSize({ width: 1120, height: Math.ceil(proof.y + proof.height) + 14 });
  if (part === undefined) await page.screenshot({ path: outputFile });
  else await screenshotElement(page, part, outputFile);
  await page.context().close();
  console.log(`docs/pictures/${file}`);
}

async function screenshotElement(page: Page, part: string, path: string): Promise<void> {
  const element = page.locator(part);
  if (!(await element.isVisible())) await page.locator(`details:has(${part}) > summary`).click();
  await element.scrollIntoViewIfNeeded();
  // A section is drawn when it is opened, which takes two frames.
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
  await element.screenshot({ path });
}
