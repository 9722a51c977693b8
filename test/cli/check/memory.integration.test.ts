import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { COMMAND } from '../command.ts';

const HEADER = 'client,op,value,start,end\n';

function checkInSmallHeap(files: { readonly [name: string]: string }, ...args: string[]) {
  const cwd = scratchDirectory();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return spawnSync(process.execPath, ['--max-old-space-size=48', COMMAND, 'check', ...args], { cwd, encoding: 'utf8' });
}

it('refuses a file that does not fit into the heap, and names the option', () => {
  const rows = Array.from({ length: 600_000 }, (_, at) => `0,write,${at},${at},${at}\n`);
  const { status, stdout, stderr } = checkInSmallHeap({ 'a.csv': HEADER + rows.join('') }, '--json', 'a.csv');
  expect({ status, stderr }).toEqual({ status: 4, stderr: '' });
  expect(JSON.parse(stdout).error).toMatch(/^a\.csv: too little memory.*--max-old-space-size=\d+$/);
});

it("keeps earlier verdicts when a user's code fills the heap", () => {
  const files = {
    'a.csv': `${HEADER}0,write,1,0,1\n0,read,2,2,3\n`,
    'b.csv': `${HEADER}0,grow,1,0,1\n`,
    'map.mjs': `const kept = [];
      export default (record) => { while (record.op === 'grow') kept.push(new Array(1e5).fill(0)); return record; };`,
  };
  const { status, stdout, stderr } = checkInSmallHeap(files, '--map', 'map.mjs', 'a.csv', 'b.csv');
  expect({ status, stderr }).toEqual({ status: 1, stderr: '' });
  expect(stdout).toMatch(/^violation +a\.csv.*\nbroken +b\.csv: too little memory.*--max-old-space-size/s);
});
