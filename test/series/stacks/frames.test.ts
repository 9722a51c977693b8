import { symlinkSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isOwnFrame } from '../../../diagnosis/io/own-frames.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import { shortenFunction } from '../../../reports/log/stack-text.ts';
import { maskSourceLines } from '../../../runtime/secrets/source-code.ts';
import { isRuntimeBinary } from '../../../series/stacks/binaries.ts';
import { planCrashes } from '../../../series/stacks/crashes.ts';
import { correctHeaderLines } from '../../../series/stacks/header-lines.ts';
import { addSourceLines } from '../../../series/stacks/source-lines.ts';
import { maskStack } from '../../../trial/masking/io-events.ts';
import { RelativePaths } from '../../../trial/relative-paths.ts';
import { scratchDirectory } from '../../history/scratch.ts';

describe('a native frame', () => {
  it.each([
    ['sync.part.0', 'sync'],
    ['{closure#0}<u8>', '{closure#0}'],
    ['db::(anonymous namespace)::File::Append(db::Slice const&) const [clone .cold]', 'File::Append'],
    ['void db::flush<std::vector<int, std::allocator<int> > >(int)', 'flush'],
    ['std::vector<int> db::load<int>(int)', 'load'],
    ['db::Log::operator<<(int)', 'Log::operator<<'],
    ['db::Log::run()::{lambda(int)#1}::operator()(int) const', 'Log::run'],
    ['db::wal::Wal<T>::sync::{{closure}}::h0123456789abcdef', 'Wal::sync'],
    ['<db::wal::Wal<T> as core::ops::drop::Drop>::drop', 'Wal::drop'],
    ['db::net::{impl#2}::serve::{async_fn#0}<fn() -> u8>', 'serve'],
  ])('%s is the store’s own %s', (name, short) => {
    const frame = { function: name, file: 'db', line: 0 };
    expect({ isOwn: isOwnFrame(frame), short: shortenFunction(frame) }).toEqual({ isOwn: true, short });
  });

  it.each([
    ['<&std::fs::File as std::io::Write>::write', 'db', 0],
    ['core::ops::function::FnOnce::call_once', 'db', 0],
    ['unsigned long std::size<int>(int)', 'db', 0],
    ['__libc_write', 'db', 0],
    ['poll', '/home/me/.cargo/registry/src/index/tokio-1.40.0/src/runtime/task/raw.rs', 7],
    ['operator()', '/usr/include/c++/12/bits/std_thread.h', 7],
  ])('%s in %s is folded', (name, file, line) => {
    expect(isOwnFrame({ function: name, file, line })).toBe(false);
  });

  it.each([
    ['/usr/bin/node', '/usr/bin/node', true],
    ['/lib/x86_64-linux-gnu/libstdc++.so.6', '/db/server', true],
    ['/opt/jdk/lib/server/libjvm.so', '/opt/jdk/bin/java', true],
    ['/usr/lib/python3.11/lib-dynload/_json.so', '/usr/bin/python3.11', true],
    ['/opt/py/lib/python3.11/site-packages/lmdb/cpython.so', '/opt/py/bin/python3.11', false],
    ['/usr/lib/libmdbx.so', '/usr/bin/node', false],
    ['/db/target/release/node', '/db/target/release/node', false],
  ])('in %s, under %s, is the runtime’s: %s', (file, executable, expected) => {
    expect(isRuntimeBinary(file, executable)).toBe(expected);
  });

  it.each([
    ['Store::apply', true, true],
    ['flush', false, true],
    ['read', true, false],
    ['std::mutex::lock', false, false],
    ['__gthread_mutex_lock', false, false],
  ])('%s (inlined: %s) loses a system header’s line if addr2line cannot tell: %s', async (name, isInlined, loses) => {
    const file = '/usr/include/c++/12/bits/basic_string.h';
    const frame = { name, file, line: 233, address: 1, binary: 'gone', offset: 0, isRuntime: false };
    const caller = { ...frame, name: 'main', file: 'db.cc', address: isInlined ? 1 : 2 };
    const corrections = await correctHeaderLines([[frame, caller]], new AbortController().signal);
    expect(corrections.get(frame)?.line).toBe(loses ? 0 : undefined);
  });

  it('quotes only source files that lie in the project', () => {
    const project = scratchDirectory();
    const outside = join(scratchDirectory(), 'other.c');
    for (const file of [outside, join(project, '.env'), join(project, 'wal.go')]) writeFileSync(file, 'a\nb\nc\nd\n');
    symlinkSync(outside, join(project, 'link.c'));
    const files = [outside, relative(project, outside), 'link.c', '.env', 'gone.c', 'wal.go'];
    const stack = files.map((file) => ({ function: 'save', file, line: 1 }));
    expect(addSourceLines(stack, project).filter(({ source }) => source)).toMatchObject([
      { file: 'wal.go', source: { firstLine: 1, lines: ['a', 'b', 'c'] } },
    ]);
  });
});

describe('an exit', () => {
  const end = { node: 'n1', at: 5, executable: 'db', point: -1, exitCode: 101 };
  const buildExit = (detail: NodeEvent['detail']) => ({ kind: 'exited', node: 'n1', at: 5, detail }) as NodeEvent;

  it('gets no stack if its node goes on, or may exit', () => {
    expect(planCrashes([end], [])).toEqual([]);
    expect(planCrashes([end], [buildExit({ asked: true, code: 101 })])).toEqual([]);
  });

  it('after a panic has the line that was printed', () => {
    const project = scratchDirectory();
    vi.stubEnv('ORDEAL_PROJECT', project);
    onTestFinished(() => void vi.unstubAllEnvs());
    writeFileSync(join(project, 'db.rs'), 'fn recover() {\n  panic!("unclean");\n}\n');
    const output = ["thread 'main' (7) panicked at db.rs:2:3:", 'unclean'];
    expect(planCrashes([end], [buildExit({ asked: false, code: 101, output })])).toEqual([
      { node: 'n1', at: 5, exitCode: 101, stack: [{ function: 'recover', file: 'db.rs', line: 2 }] },
    ]);
  });
});

it.each([
  'if (token == highest) token = highest + 1;',
  "fn renew<'a>(token: &'a Token, quote: char) { let secret = quote == '\"'; }",
  'const char admin_password[] = "SECRET";\nputs("ready");',
  '#define PEER_PASSWORD \\\n  "SECRET"\n  "SECRET"',
  'dbPass := `SECRET`',
  'let api_key: &str =\n    r#"SECRET"#;',
  'dial("postgres://admin:SECRET@db"); // or redis://:SECRET@db',
])('source keeps its code and loses its secrets: %s', (source) => {
  const lines = source.replaceAll('SECRET', 'made-up').split('\n');
  expect(maskSourceLines(lines).join('\n')).toBe(source.replaceAll('SECRET', '***'));
});

it('a stored stack names no home folder', () => {
  const stack = ['/srv/db/wal.go', join(homedir(), 'go/b.go'), '/home/builder/.cargo/a.rs'].map((file) => ({
    function: '',
    file,
    line: 1,
  }));
  const files = maskStack(stack, new RelativePaths({}, '/srv/nodes', '/srv/db')).map(({ file }) => file);
  expect(files).toEqual(['wal.go', '~/go/b.go', '~/.cargo/a.rs']);
});
