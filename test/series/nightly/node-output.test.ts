import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { copySmallestFiles } from '../../../series/nightly/node-output.ts';
import { scratchDirectory } from '../../history/scratch.ts';

it('the nodes’ files among a night’s results can be uploaded, and say what is missing', () => {
  const from = scratchDirectory();
  const to = scratchDirectory();
  mkdirSync(join(from, 'n1'));
  writeFileSync(join(from, 'n1/huge'), Buffer.alloc(11e6));
  writeFileSync(join(from, 'n1/peer:7000'), 'data');
  symlinkSync('huge', join(from, 'n1/link'));
  copySmallestFiles(from, to);
  expect(readdirSync(join(to, 'n1'))).toEqual(['peer%3a7000']);
  expect(readFileSync(join(to, 'left-out.txt'), 'utf8')).toMatch(/n1\/link.*\nn1\/huge/);
});

it('the nodes’ files among a night’s results give away no password', () => {
  const from = scratchDirectory();
  const to = scratchDirectory();
  mkdirSync(join(from, 'nodes/n1'), { recursive: true });
  for (const name of ['client.log', 'nodes/n1.log', 'nodes/n1/own.log'])
    writeFileSync(join(from, name), 'joining redis://admin:hunter2@n2');
  copySmallestFiles(from, to);
  expect(readdirSync(to, { recursive: true })).toEqual(['n1', 'n1/own.log']);
  expect(readFileSync(join(to, 'n1/own.log'), 'utf8')).toBe('joining redis://admin:***@n2');
});
