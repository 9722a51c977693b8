/**
 * Starts the program that runs the clients of simulated servers. It is traced like them, but belongs to no node, so no
 * fault reaches it. The trial exchanges lines with it over standard input and output.
 */

import { SECOND } from '../../../history/time-units.ts';
import { ProgramOutput } from '../../lifecycle/program-output.ts';
import { LogLimit } from '../../log-limit.ts';
import { explainEnding } from '../programs/ending.ts';
import { EVENT } from '../trace.ts';
import type { ClientListener, ServerCommand } from './plan.ts';
import { ServerProgram } from './server-program.ts';
import type { ServerSite } from './site.ts';
import { VIRTUAL_PATHS } from './view.ts';

export function startClientProgram(site: ServerSite, program: ServerCommand, listener: ClientListener): ServerProgram {
  const { clock, nodes, tracer } = site;
  const output = new ProgramOutput();
  const limit = new LogLimit();
  return new ServerProgram(site, {
    ...program,
    directory: program.directory ?? VIRTUAL_PATHS.project,
    // The count of programs so far is a number that no other client program has.
    position: site.slots.length,
    onOutput(lines, errorLines) {
      for (const line of errorLines)
        limit.pass(Math.floor(clock.now() / SECOND), 'info', output.add(line).text, (_, text) => listener.log(text));
      for (const line of lines) {
        // In the trace, the clients have the index after the last node.
        clock.traceEvent(EVENT.sent, nodes.length, line);
        listener.line(line);
      }
    },
    onEnd: (step) =>
      listener.ended(explainEnding('client', program.command[0] ?? '', step, output.keptLines, tracer.folder)),
  });
}
