/**
 * Decides the one command that follows a violation. The terminal, the report and a nightly run's pages all ask here.
 *
 * A failure is first reproduced: that is quick, works on any copy of the project, and measures the rate that a fix is
 * later judged by. One that recurs is shrunk, and the smaller trial is a new failure. If there is nothing to shrink,
 * its cause is in the logs.
 */

import { ordealCommand } from '../runtime/shell-quoting.ts';

const COMMANDS = { found: 'repro', reproduced: 'shrink', smallest: 'logs' } as const;

export type FailureStage = keyof typeof COMMANDS;

/** `args` begin with the trial's name or its bundle. */
export const formatNextStep = (stage: FailureStage, ...args: readonly string[]): string =>
  ordealCommand(COMMANDS[stage], ...args);
