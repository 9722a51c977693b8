import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { machine, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runCompiler, WARNINGS_AS_ERRORS } from '../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { lacks } from '../needs.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-compiler-'));
const OBJECT = ['-c', '-o', join(folder, 'object.o')];

afterAll(() => rmSync(folder, { recursive: true }));

function listSources(part: string): string[] {
  return readdirSync(join(ordealDirectory(), part), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.c'))
    .map((name) => join(ordealDirectory(), part, name));
}

describe.skipIf(lacks('linux', 'cc'))('the C', () => {
  it("compiles on a user's machine despite a warning", () => {
    const source = join(folder, 'warns.c');
    writeFileSync(source, '#warning a newer compiler dislikes this\nint answer;\n');
    expect(() => runCompiler('it', [...OBJECT, source])).not.toThrow();
    expect(() => runCompiler('it', [...WARNINGS_AS_ERRORS, ...OBJECT, source])).toThrow('a newer compiler');
  });

  // The sanitizers' tier checks the simulator's C for warnings.
  it('has no warning in the libraries that nodes preload', () => {
    const sources = listSources('world/processes');
    expect(sources).not.toEqual([]);
    for (const source of sources) runCompiler(source, [...WARNINGS_AS_ERRORS, ...OBJECT, source]);
  });

  it.skipIf(lacks('musl-gcc'))('compiles with musl, as on Alpine', () => {
    // Debian's musl-gcc does not see the kernel's headers, and must not see glibc's beside them.
    const headers = join(folder, 'include');
    mkdirSync(headers);
    for (const name of ['linux', 'asm-generic']) symlinkSync(`/usr/include/${name}`, join(headers, name));
    symlinkSync(`/usr/include/${machine()}-linux-gnu/asm`, join(headers, 'asm'));
    const args = [...WARNINGS_AS_ERRORS, '-std=gnu11', '-fsyntax-only', '-idirafter', headers, ...listSources('world')];
    const { status, stderr } = spawnSync('musl-gcc', args, { encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});
