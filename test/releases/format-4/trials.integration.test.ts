/** Systems in YAML, roles, client programs, simulated programs, and hunts that continue. */

import { beforeAll } from 'vitest';
import { lacks, lacksPtrace } from '../../needs.ts';
import { type Asked, installOrdeal, testRunning } from '../stored-format.ts';
import { FORMAT } from './commands.ts';

const noPython = lacks('python3');
const noPtrace = await lacksPtrace();
const isSimulated = ({ args }: Asked): boolean => args.includes('simulated.yaml') || args.includes('simulator');
const running = FORMAT.running.map((asked) => ({
  ...asked,
  lacksProgram: noPython || (noPtrace && isSimulated(asked)),
}));

const folder = testRunning({ ...FORMAT, running });
beforeAll(() => installOrdeal(folder));
