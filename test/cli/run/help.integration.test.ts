import { expect, it } from 'vitest';
import { projectWith } from '../../project/projects.ts';
import { ordealInProcess } from '../in-process.ts';

const FILES = {
  'ordeal.yaml': 'system: ./mine.mjs',
  'other.yaml': 'system: redis',
  'lost.yaml': 'system: ./lost.mjs',
  'mine.mjs': `process.stderr.write('loaded');
export default { name: 'mine', options: { colour: ['red', 'blue'] }, command: () => ['true'], client: () => ({}) };`,
};
/** Each command gets a new project, because a file is loaded only once. */
const ordeal = (line: string) => ordealInProcess(projectWith(FILES), ...line.split(' '));

it.each(['run --help', 'help run'])("%s describes the project's system", async (line) => {
  const { out, err } = await ordeal(line);
  expect(err).toBe('loaded');
  expect(out).toMatch(/This project tests \.\/mine\.mjs.*colour +red, blue/s);
  expect(out).toContain('Its default trial: 3 nodes; workload register; partition, kill, pause.');
  expect(out).not.toContain('--reads');
});

it.each([
  ['run --system redis --help', 'Options of redis'],
  ['run --config other.yaml --help', 'Options of redis'],
  ['run --config lost.yaml --help', 'lost.mjs'],
  ['--help', 'Investigate'],
])('%s shows "%s", and does not load the system of ordeal.yaml', async (line, shown) => {
  expect(await ordeal(line)).toEqual({ code: 0, out: expect.stringContaining(shown), err: '' });
});
