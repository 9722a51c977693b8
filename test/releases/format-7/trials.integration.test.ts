/** Specs of version 2 still run, and the service gives the stored failures the same ids. */

import { lacksPtrace } from '../../needs.ts';
import { testRunning } from '../stored-format.ts';
import { FORMAT, WITH_SERVER } from './commands.ts';

const noPtrace = await lacksPtrace();
const running = FORMAT.running.map((asked) => ({ ...asked, lacksProgram: noPtrace && asked === WITH_SERVER }));
testRunning({ ...FORMAT, running });
