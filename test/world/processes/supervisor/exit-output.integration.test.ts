import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { findExitCauseLine } from '../../../../world/processes/supervisor/exit-output.ts';

/** The last output lines of a Node.js program, as a trial records them. */
function outputOf(program: string): string[] {
  const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  return stderr.split('\n').slice(-21, -1);
}

describe('the reason for a process exit', () => {
  it.each([
    ['throw new TypeError("no such field")', 'TypeError: no such field'],
    ['await import("node:nothing")', 'Error [ERR_UNKNOWN_BUILTIN_MODULE]: No such built-in module: node:nothing'],
    [
      'import("node:fs").then(({ readFileSync }) => readFileSync("/nowhere"))',
      "Error: ENOENT: no such file or directory, open '/nowhere'",
    ],
  ])('is the line with the fatal Node.js error: %s', (program, expected) => {
    const output = outputOf(program);
    expect(output.at(-1)).toMatch(/^Node\.js v/);
    expect(findExitCauseLine(output)).toBe(expected);
  });

  it('is the last line otherwise', () => {
    expect(findExitCauseLine(['Error: early', 'crashed: never seen before'])).toBe('crashed: never seen before');
    expect(findExitCauseLine(['Node.js v20.20.2'])).toBe('Node.js v20.20.2');
    expect(findExitCauseLine([])).toBe('it said nothing');
  });
});
