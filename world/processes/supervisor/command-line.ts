import path from 'node:path';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';

/** A command as one would type it: a program on the PATH goes by its name. */
export function formatCommandLine([program = '', ...args]: readonly string[]): string {
  const isOnPath = path.isAbsolute(program) && process.env.PATH?.split(path.delimiter).includes(path.dirname(program));
  return [isOnPath ? path.basename(program) : program, ...args].map(quoteForPosixShell).join(' ');
}
