/** Recognises a stored trial that was typed in the `ordeal cluster` REPL, and builds the command that replays it. */

import { readSpecSettings } from '../../history/schemas/spec.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { IS_WINDOWS } from '../../runtime/platform.ts';
import { ordealCommand, quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { formatFlags } from '../spec/fields.ts';
import type { ReplSettings } from './spec.ts';

export const isReplTrial = ({ spec }: Pick<TrialRow, 'spec'>): boolean => readSpecSettings(spec)?.byHand === true;

/** The shell command that types the same lines into a new cluster. Null if they were not kept. */
export function formatReplayCommand({ spec, provenance: { typed } }: TrialRow): string | null {
  if (!Array.isArray(typed) || typed.length === 0) return null;
  const { nodes, bugs, electionTimeoutMs } = spec as ReplSettings;
  const flags = formatFlags({ nodes, bugs });
  if (electionTimeoutMs !== undefined) flags.push('--election-timeout', `${electionTimeoutMs / 1000}s`);
  const lines = typed.map((line) => quoteForUserShell(String(line))).join(' ');
  // PowerShell's echo prints each word on a line.
  const print = IS_WINDOWS ? 'echo' : "printf '%s\\n'";
  return `${print} ${lines} | ${ordealCommand('cluster', ...flags)}`;
}
