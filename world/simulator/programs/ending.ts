/** Says why a simulated program has ended. */

import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { summariseCrash } from '../../../history/stack-trace.ts';
import {
  describeExit,
  findExitCauseLine,
  formatLastLines,
  quoteOutput,
} from '../../processes/supervisor/exit-output.ts';
import { decodeEnum, MISSING_FEATURES } from '../protocol/enums.ts';
import type { Step } from './bridge.ts';
import { nameOfCall } from './build.ts';

export interface Ending {
  readonly reason: Reason;
  /** Present if the program ended by itself. Otherwise the simulator could not go on with it. */
  readonly exit?: { readonly code: number | null; readonly signal: string | null; readonly output: readonly string[] };
}

/** What the node did, for each feature that the simulator lacks. */
const FEATURE_DESCRIPTIONS: Record<(typeof MISSING_FEATURES)[number], string> = {
  'outside-socket': 'tried to reach a local socket outside the trial, which the simulator does not allow',
  'socket-path': 'used a local socket, for which the simulator needs a shorter TMPDIR',
  netlink: 'asked netlink for more than a list, which the simulator does not handle',
};

const LAST_LINES = 20;
/** Simulated ids are longer than nearly all real ones. */
const OWN_PROC = /\/proc\/(self\/task\/)?([5-9]\d{6}|\d{8,})\b/;
/** A refused reservation leaves the disk as empty as it was, so only the program's own words tell of it. */
const NO_SPACE = /\bENOSPC\b|no space left on device/i;
const FULL_BELOW_BYTES = 64 * 1024;

/** `logged` holds its latest lines of standard error, and `folder` the nodes' directories. */
export function endingOf(
  node: string,
  program: string,
  { outcome, detail }: Pick<Step, 'outcome' | 'detail'>,
  logged: readonly string[],
  folder: string,
): Ending {
  const unfit = (name: string, how: string): Ending => ({ reason: because('program-unfit', { node, name, how }) });
  const ranAway = (name: string, how: string): Ending => ({ reason: because('program-ran-away', { node, name, how }) });
  const hasSaid = (words: RegExp): boolean => logged.slice(-LAST_LINES).some((line) => words.test(line));
  switch (outcome) {
    case 'exited':
      if (hasSaid(NO_SPACE) || isFull(folder))
        return unfit('space', `ran out of space in ${dirname(folder)}, which holds the files of simulated nodes`);
      return hasSaid(OWN_PROC)
        ? unfit('proc', 'failed after looking for its process id in /proc, which is only partly simulated')
        : exited(node, program, detail, logged);
    case 'not-started':
      return { reason: because('node-not-started', { node, cause: logged.join(' ') }) };
    case 'unhandled-call': {
      const call = nameOfCall(detail);
      return unfit(call, `made the system call ${call}, which the simulator does not handle`);
    }
    case 'lacks-feature': {
      const feature = decodeEnum(MISSING_FEATURES, detail);
      return unfit(feature, FEATURE_DESCRIPTIONS[feature]);
    }
    case 'uses-socket':
      return unfit('socket', `used a socket (${nameOfCall(detail)}), and only standard input and output are simulated`);
    case 'spins':
      return unfit(
        'spin',
        'ran for seconds and hardly ever waited: it loops forever, or spins until another thread acts',
      );
    case 'blocks':
      return unfit(
        'block',
        `blocked in the system call ${nameOfCall(detail)}, where the simulator cannot switch threads`,
      );
    case 'forks':
      return ranAway('forks', 'starts processes or threads without end');
    case 'floods':
      return ranAway('floods', 'floods its output');
    default:
      return { reason: because('other', { cause: `something other than Ordeal killed node ${node}` }) };
  }
}

function isFull(folder: string): boolean {
  try {
    const { blocks, bavail, bsize } = statfsSync(folder);
    // A file system without a limit reports no blocks at all.
    return blocks > 0 && bavail * bsize < FULL_BELOW_BYTES;
  } catch {
    return false;
  }
}

/** Reads a wait status. */
export function exitOf(status: number): { readonly code: number | null; readonly signal: string | null } {
  const number = status & 0x7f;
  const [signal = `${number}`] = Object.entries(constants.signals).find(([, one]) => one === number) ?? [];
  return number === 0 ? { code: status >> 8, signal: null } : { code: null, signal };
}

function exited(node: string, program: string, status: number, logged: readonly string[]): Ending {
  const output = logged.slice(-LAST_LINES);
  const exit = { ...exitOf(status), output };
  const reason = because('program-exited', {
    node,
    program,
    name: describeExit(exit),
    cause: output.length === 0 ? '' : formatLastLines(output, findExitCauseLine(output)),
    output: summariseCrash(logged) ?? quoteOutput(output, undefined, findExitCauseLine(output)) ?? 'it wrote nothing',
  });
  return { reason, exit };
}
