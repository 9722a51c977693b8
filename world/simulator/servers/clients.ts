/** A program outside the nodes, which talks in lines. No fault reaches it. */

import { SECOND } from '../../../history/time-units.ts';
import { ProgramOutput } from '../../lifecycle/program-output.ts';
import { LogLimit } from '../../log-limit.ts';
import { endingOf } from '../programs/ending.ts';
import { EVENT } from '../trace.ts';
import type { ClientListener, ServerCommand } from './plan.ts';
import { ServerProgram } from './server-program.ts';
import type { ServerSite } from './site.ts';
import { SHOWN } from './view.ts';

export function clientProgram(site: ServerSite, program: ServerCommand, listener: ClientListener): ServerProgram {
  const { clock, nodes, supervisor } = site;
  const output = new ProgramOutput();
  const limit = new LogLimit();
  return new ServerProgram(site, {
    ...program,
    directory: program.directory ?? SHOWN.project,
    position: site.slots.length,
    wrote(lines, errorLines) {
      for (const line of errorLines)
        limit.pass(Math.floor(clock.now() / SECOND), 'info', output.add(line).text, (_, text) => listener.log(text));
      for (const line of lines) {
        clock.traced(EVENT.sent, nodes.length, line);
        listener.line(line);
      }
    },
    ended: (step) =>
      listener.ended(endingOf('client', program.command[0] ?? '', step, output.keptLines, supervisor.folder)),
  });
}
