/** The manual as it is installed: each link, picture and anchor leads to something in the package. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const listed = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
  cwd: root,
  encoding: 'utf8',
});
const [packed] = JSON.parse(listed) as { files: { path: string }[] }[];
const files = packed?.files.map(({ path }) => path) ?? [];
const pages = new Map(
  files.filter((file) => file.endsWith('.md')).map((file) => [file, readFileSync(root + file, 'utf8')]),
);

const withoutBlocks = (text: string): string => text.replaceAll(/^ *```.*?^ *```$/gms, '');

/** The anchors that GitHub gives to a page's headings. A repeated heading gets a number. */
function anchorsOf(text: string): string[] {
  const names = [...withoutBlocks(text).matchAll(/^#{1,6} +(.+)$/gm)].map(([, heading = '']) =>
    heading
      .replaceAll(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return names.map((name, at) => {
    const earlier = names.slice(0, at).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name}-${earlier}`;
  });
}

/** A page's links and pictures, as paths from the package's root. Those with a scheme, such as https, are left out. */
function linksOf(page: string, text: string): { readonly path: string; readonly anchor: string | undefined }[] {
  const prose = withoutBlocks(text).replaceAll(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/(?:\]\(|^\[[^\]]+\]: +|\b(?:href|src)=")([^\s)"]+)/gm)].flatMap(([, target = '']) => {
    if (/^[a-z]+:/.test(target)) return [];
    const [path = '', anchor] = decodeURI(target).split('#');
    return { path: path === '' ? page : posix.join(posix.dirname(page), path).replace(/\/$/, ''), anchor };
  });
}

function deadLinks(page: string, text: string): string[] {
  return linksOf(page, text).flatMap(({ path, anchor }) => {
    if (!files.some((file) => file === path || file.startsWith(`${path}/`))) return path;
    return anchor === undefined || anchorsOf(pages.get(path) ?? '').includes(anchor) ? [] : `${path}#${anchor}`;
  });
}

it('every link, picture and anchor leads to something in the package', () => {
  expect([...pages.keys()]).toEqual(
    expect.arrayContaining(['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs/README.md']),
  );
  expect([...pages].flatMap(([page, text]) => deadLinks(page, text).map((link) => `${page} → ${link}`))).toEqual([]);
});

it('the index lists every page of the manual', () => {
  const indexed = linksOf('docs/README.md', pages.get('docs/README.md') ?? '').map(({ path }) => path);
  expect([...pages.keys()].filter((page) => /^docs\/\w+\//.test(page) && !indexed.includes(page))).toEqual([]);
});

it('a missing picture, a missing heading and a file that is not packed count as dead', () => {
  const text = `![a](pictures/none.png) [b](../README.md#none) [c](../cli/main.ts)
[d](../README.md#install) [e](../examples/stores) [f](https://example.org) \`[g](code)\``;
  expect(deadLinks('docs/README.md', text)).toEqual(['docs/pictures/none.png', 'README.md#none', 'cli/main.ts']);
});
