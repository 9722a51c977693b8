/** References between the manual and the source stay valid, in both directions. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { anchorsOf, linksOf, withoutBlocks } from './markdown.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (file: string): string => readFileSync(root + file, 'utf8');

/** Folders that are installed or generated, and the frozen data of tests. Their contents are not checked. */
const SKIPPED_FOLDER = /^(node_modules|dist|data|ordeal-.*|\.(?!github$|ci$).*)$/;
const TEXT_FILE = /\.(md|ts|m?js|json|ya?ml|sh|py|go|java|c|h)$/;

/** All files and folders below a folder, relative to the root. A folder's path ends in a slash. */
function listPaths(folder: string): string[] {
  return readdirSync(root + folder, { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name;
    if (!entry.isDirectory()) return path;
    if (SKIPPED_FOLDER.test(entry.name)) return folder === '' ? [] : `${path}/`;
    return [`${path}/`, ...listPaths(`${path}/`)];
  });
}

const paths = listPaths('');
const pages = paths.filter((path) => path.endsWith('.md'));

function exists(path: string, anchor?: string): boolean {
  return existsSync(root + path) && (anchor === undefined || anchorsOf(read(path)).includes(anchor));
}

function findDeadLinks(page: string, text: string): string[] {
  return linksOf(page, text)
    .filter(({ path, anchor }) => !exists(path, anchor))
    .map(({ path, anchor }) => (anchor === undefined ? path : `${path}#${anchor}`));
}

/** Missing pages, pictures and anchors of the manual that a comment, a message or any other text mentions. */
function findDeadMentions(text: string): string[] {
  const mentions = text.replaceAll(/https?:\S+/g, '').matchAll(/\b(docs\/[\w/.-]*\w)(?:#([\w-]+))?/g);
  return [...mentions].filter(([, path = '', anchor]) => !exists(path, anchor)).map(([mention]) => mention);
}

/** These pages shorten a path to its last parts, once they have named its folder. */
const PAGES_WITH_SHORT_PATHS = [
  'CONTRIBUTING.md',
  'test/README.md',
  'world/README.md',
  'docs/internals/architecture.md',
];

/**
 * Missing source paths that a page names. A word is a source path if it begins with a top-level folder. Fenced blocks
 * show a user's files and output, and capitals as in `test/releases/format-N/` are placeholders, so both are ignored.
 */
function findDeadSourcePaths(page: string, text: string): string[] {
  const prose = withoutBlocks(text).replaceAll(/\]\([^)]*\)|node_modules\/ordeal\//g, ' ');
  const fullPaths = [...prose.matchAll(/(?<=^|[\s`[(])([\w.-]+\/)[\w/.-]*(?<!\.)/g)]
    .filter(([, topFolder = '']) => paths.includes(topFolder))
    .map(([path]) => path);
  const mayShorten = PAGES_WITH_SHORT_PATHS.includes(page);
  const shortPaths = mayShorten ? (prose.match(/(?<=`)\w[\w/.-]*(?:\/|\.ts|\.h)(?=`)/g) ?? []) : [];
  // Vitest takes the beginning of a path as a filter.
  const isTestFilter = (path: string): boolean =>
    prose.includes(`vitest run ${path}`) && paths.some((known) => known.startsWith(path));
  return [...new Set([...fullPaths, ...shortPaths])]
    .filter((path) => !/\b(N|NAME)\b/.test(path) && !isTestFilter(path))
    .filter((path) => !exists(path) && !exists(posix.join(posix.dirname(page), path)))
    .filter((path) => !(mayShorten && paths.some((known) => known.endsWith(`/${path}`))));
}

function findInFiles(files: readonly string[], find: (file: string, text: string) => string[]): string[] {
  expect(files).toContain('docs/README.md');
  return files.flatMap((file) => find(file, read(file)).map((target) => `${file} → ${target}`));
}

it('every link, picture and anchor on a page exists', () => {
  expect(findInFiles(pages, findDeadLinks)).toEqual([]);
});

it('every page and anchor that source, messages and examples mention exists', () => {
  const files = paths.filter((path) => TEXT_FILE.test(path) && path !== 'test/manual/links.test.ts');
  expect(findInFiles(files, (_file, text) => findDeadMentions(text))).toEqual([]);
});

it('every source path that a page names exists', () => {
  expect(findInFiles(pages, findDeadSourcePaths)).toEqual([]);
});

it('the index lists every page of the manual, and the findings list their own', () => {
  const indexed = ['docs/README.md', 'docs/findings.md']
    .flatMap((index) => linksOf(index, read(index)))
    .map(({ path }) => path);
  expect(pages.filter((page) => /^docs\/\w+\//.test(page) && !indexed.includes(page))).toEqual([]);
});

it('no page for users links into a README beside the code', () => {
  const isBesideCode = (path: string): boolean =>
    path.endsWith('/README.md') && !/^(docs|examples|bench\/stores)\//.test(path);
  const links = pages
    .filter((page) => /^docs\/(guides|reference|start)\//.test(page))
    .flatMap((page) => linksOf(page, read(page)).map(({ path }) => ({ page, path })));
  expect(links).not.toEqual([]);
  // GitHub shows a folder's README for a link to the folder.
  expect(
    links.filter(({ path }) => [path, `${path}/README.md`].some((one) => isBesideCode(one) && exists(one))),
  ).toEqual([]);
});

it('a missing picture, heading, page or source file is noticed', () => {
  expect({
    links: findDeadLinks('docs/README.md', '![a](none.png) [b](#none) [c](#guides) [d](https://a.org) `[e](code)`'),
    mentions: findDeadMentions('See docs/none.md, docs/README.md#none and docs/README.md#guides.'),
    sources: findDeadSourcePaths('CONTRIBUTING.md', 'Run cli/none.ts or cli/main.ts. See `none/` and `main.ts`.'),
  }).toEqual({
    links: ['docs/none.png', 'docs/README.md#none'],
    mentions: ['docs/none.md', 'docs/README.md#none'],
    sources: ['cli/none.ts', 'none/'],
  });
});
