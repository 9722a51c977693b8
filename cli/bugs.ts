/**
 * `ordeal bugs`: lists the planted bugs, which are deliberate defects that `--bug` switches on in the built-in Raft
 * cluster to show that Ordeal finds them. Each has a description (`what`) and the properties that it violates
 * (`breaks`).
 */

import { Command } from 'commander';
import { plantedBugs } from '../trial/spec/choices.ts';
import { printJson } from './output/print.ts';

const INDENT = ' '.repeat(33);
const USAGE_NOTES = `
To try one:         ordeal hunt --bug follower-read     in simulated trials; shrinks the failure
                    ordeal run --bug follower-read      on real processes
Some bugs come with an aid, which disables a safeguard that would mask them. As a control, --bug aid-of-NAME plants only the aid.
docs/internals/measurements.md says how soon each is found.
`;

export function createBugsCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('bugs')
    .description('list the bugs that can be planted with --bug, and what each should break')
    .option('--json', 'one JSON object per bug')
    .action((flags: { json?: boolean }) => {
      if (flags.json)
        for (const { name, group, what, exposedBy, breaks, source, aid } of plantedBugs())
          printJson({ name, group, what, exposedBy, breaks, source, aid: aid?.why ?? null });
      else {
        for (const group of new Set(plantedBugs().map((bug) => bug.group))) {
          process.stdout.write(`\n${group}\n`);
          for (const bug of plantedBugs().filter((candidate) => candidate.group === group))
            process.stdout.write(
              `  ${bug.name.padEnd(30)} ${bug.what}\n` +
                `${INDENT}breaks ${bug.breaks.join(', ') || 'nothing'}; triggered by: ${bug.exposedBy}\n` +
                `${INDENT}source: ${bug.source}\n` +
                (bug.aid === undefined ? '' : `${INDENT}planted with an aid: ${bug.aid.why}\n`),
            );
        }
        process.stdout.write(USAGE_NOTES);
      }
      setExitCode(0);
    });
}
