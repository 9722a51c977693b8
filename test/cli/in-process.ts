/**
 * Runs a command in the test's own process, which saves half a second or more. Not for tests of signals, crashes,
 * standard input or namespaces. Vitest imports a user's file here, and only once: after an edit, `run` still has the
 * old code, while commands that run their trials in threads and child processes test the new one.
 */

import { vi } from 'vitest';
import { main } from '../../cli/main.ts';
import { saveProcessState } from '../process-state.ts';
import type { CommandResult } from './command.ts';

/** Nothing else may run meanwhile, because the folder and the output belong to the whole process. */
export async function ordealInProcess(folder: string, ...args: readonly string[]): Promise<CommandResult> {
  const restore = saveProcessState();
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true));
  process.chdir(folder);
  try {
    const code = await main(args);
    const [out = '', err = ''] = spies.map((spy) => spy.mock.calls.map(([text]) => text).join(''));
    return { code, out, err };
  } finally {
    for (const spy of spies) spy.mockRestore();
    restore();
  }
}
