import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ensureFreshBuild } from '../../runtime/bundle.mjs';
import { until } from '../until.ts';

describe('a build of sources', () => {
  let root: string;
  let builds: number;
  const source = (): string => path.join(root, 'source.ts');
  /** The output of the build that a command would run now. */
  const built = (): string =>
    readFileSync(
      path.join(
        ensureFreshBuild(root, path.join(root, 'cache'), (directory) => {
          builds++;
          mkdirSync(directory, { recursive: true });
          copyFileSync(source(), path.join(directory, 'program.mjs'));
          return ['source.ts'];
        }),
        'program.mjs',
      ),
      'utf8',
    );

  beforeEach(() => {
    root = mkdtempSync(path.join(tmpdir(), 'ordeal-bundle-'));
    writeFileSync(source(), 'one');
    builds = 0;
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  it('is made only once for unchanged sources', async () => {
    await until(
      () => Date.now() - statSync(source()).ctimeMs >= 50,
      'the source to be older than a tick of the file clock',
    );
    expect(built()).toBe('one');
    expect(built()).toBe('one');
    expect(built()).toBe('one');
    expect(builds).toBe(1);
  });

  it('is never stale, even if a change is disguised', () => {
    expect(built()).toBe('one');
    const { atime, mtime } = statSync(source());
    writeFileSync(source(), 'two');
    utimesSync(source(), atime, mtime);
    expect(built()).toBe('two');
  });

  it('is rebuilt after deletion', () => {
    built();
    rmSync(path.join(root, 'cache'), { recursive: true });
    expect(built()).toBe('one');
    expect(existsSync(path.join(root, 'cache'))).toBe(true);
  });
});
