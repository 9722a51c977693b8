/** Compares the kernel's tables of system calls with the tracer's, and with the calls that its README leaves out. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCompiler } from '../../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import { lacks } from '../../../needs.ts';

const FOLDER = path.join(ordealDirectory(), 'world/simulator/tracer');
const read = (file: string): string => readFileSync(path.join(FOLDER, file), 'utf8');
const findAll = (text: string, pattern: RegExp): string[] => text.match(pattern) ?? [];

/** aarch64 has the kernel's generic table, which every machine's headers include, with these optional parts. */
const AARCH64_PARTS = ['RENAMEAT', 'NEW_STAT', 'SET_GET_RLIMIT', 'TIME32_SYSCALLS', 'SYS_CLONE3'];
const HEADER_OPTIONS = {
  'this processor': ['-include', 'asm/unistd.h'],
  aarch64: [...AARCH64_PARTS.map((part) => `-D__ARCH_WANT_${part}`), '-include', 'asm-generic/unistd.h'],
};

/** In the order of their numbers. */
function listKernelCalls(options: readonly string[]): string[] {
  const text = runCompiler('the table of calls', ['-E', '-dM', ...options, '-x', 'c', '/dev/null']);
  const macros = new Map(
    [...text.matchAll(/^#define (\w+) (\w+)$/gm)].map(([, name = '', value = '']) => [name, value]),
  );
  return [...macros]
    .filter(([name]) => name.startsWith('__NR_') && name !== '__NR_arch_specific_syscall')
    .map(([name, value]) => ({ name: name.slice('__NR_'.length), number: Number(macros.get(value) ?? value) }))
    .sort((a, b) => a.number - b.number)
    .map(({ name }) => name);
}

/** The calls that run natively, are always refused, or have an entry in a dispatcher's table. */
function listTreatedCalls(kernelCalls: readonly string[]): string[] {
  const files = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.c'));
  const source = files.map(read).join('\n');
  const inFilter = findAll(source, /NATIVE_CALLS\[\] = \{[^}]*|VALUES\(.*\), FAIL_WITH/g).join();
  const ranges = [...source.matchAll(/\[SYS_(\w+)\.\.\. SYS_(\w+)\] =/g)];
  return [
    ...findAll(inFilter, /(?<=SYS_)\w+/g),
    ...findAll(source, /(?<=\{SYS_)\w+(?=, \w+, ALL_PROGRAMS, ALWAYS)/g),
    ...findAll(source, /(?<=\[SYS_)\w+(?=\] =)/g),
    ...ranges.flatMap(([, first = '', last = '']) =>
      kernelCalls.slice(kernelCalls.indexOf(first), kernelCalls.indexOf(last) + 1),
    ),
  ];
}

describe.skipIf(lacks('linux', 'cc'))('each system call is passed through, simulated or refused on purpose', () => {
  it.each(Object.entries(HEADER_OPTIONS))('on %s', (_, options) => {
    const kernelCalls = listKernelCalls(options);
    // One rule refuses all later calls.
    const [newest = ''] = findAll(read('calls.c'), /(?<=NEWEST_CALL SYS_)\w+/g);
    const calls = kernelCalls.slice(0, kernelCalls.indexOf(newest) + 1);
    const treated = listTreatedCalls(kernelCalls);
    const [table = ''] = findAll(read('README.md'), /\| calls that end the trial .*?\n\n/gs);
    const leftOut = findAll(table, /(?<=`)\w+(?=`)/g);
    expect(calls).toEqual(expect.arrayContaining(['read', 'mmap', 'newfstatat', 'clone3']));
    expect(calls.filter((call) => !treated.includes(call))).toEqual(calls.filter((call) => leftOut.includes(call)));
  });
});
