/** The manual as it is installed: each link and picture leads to a packed file. links.test.ts checks the anchors. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { linksOf } from './markdown.ts';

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

function findUnpackedTargets(page: string, text: string): string[] {
  return linksOf(page, text)
    .map(({ path }) => path)
    .filter((path) => !files.some((file) => file === path || file.startsWith(`${path}/`)));
}

it('every link and picture leads to something in the package', () => {
  expect([...pages.keys()]).toEqual(
    expect.arrayContaining(['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs/README.md']),
  );
  const dead = [...pages].flatMap(([page, text]) => findUnpackedTargets(page, text).map((path) => `${page} → ${path}`));
  expect(dead).toEqual([]);
});

it('a link to a file that exists but is not packed is dead', () => {
  expect(findUnpackedTargets('README.md', '[a](cli/main.ts) [b](examples/stores)')).toEqual(['cli/main.ts']);
});
