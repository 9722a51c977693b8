/** A cluster's data folder, a night that remembers its failures, a simulated server, and a cluster formed by YAML. */

import { beforeAll } from 'vitest';
import { lacks, lacksPtrace } from '../../needs.ts';
import { type Asked, testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const noPython = lacks('python3');
const noFakeClock = lacks('faketime');
const noPtrace = await lacksPtrace();

function lacksProgram({ args }: Asked): boolean {
  if (args[0] === 'cluster') return false;
  return (
    noPython || (noPtrace && args.includes('simulated.yaml')) || (noFakeClock && args.includes('membership,clock'))
  );
}

// The simulated trials were recorded with Debian's Python. With another, they take a new course and three times as
// long.
beforeAll(() => {
  if (process.platform === 'linux') process.env.PATH = `/usr/bin:${process.env.PATH}`;
});

testRunning({ ...FORMAT, running: FORMAT.running.map((asked) => ({ ...asked, lacksProgram: lacksProgram(asked) })) });
