import { expect, it } from 'vitest';
import type { Reason } from '../../../history/reasons/reason.ts';
import { addCrashCause, quoteCrashError } from '../../../world/lifecycle/crash-cause.ts';

const FLAGS = '\n  -q, --quiet   print no error'.repeat(30);
const formatUncaught = (value: string): string =>
  `node:internal/modules/run_main:123\n    triggerUncaughtException(\n    ^\n\n${value}\n\nNode.js v20.20.2`;

it.each([
  ['Error: database is locked', `Error: database is locked\nUsage:\n  demo [flags]\n\nFlags:${FLAGS}\n`],
  ['no such folder', `no such folder\nUsage of ./demo:${FLAGS}`],
  ['error: no port | try 80', "error: no port\ntry 80\n\nUsage: demo\n\nFor more information, try '--help'."],
  ['demo: error: no port', `usage: demo [-h]${FLAGS}\ndemo: error: no port`],
  ['[Error: IO Error: bad WAL]', formatUncaught('[Error: IO Error: bad WAL]')],
  ["[Error: corrupt] { code: 'Failure' }", formatUncaught("[Error: corrupt] {\n  code: 'Failure'\n}")],
  ['torn', formatUncaught('torn\n(Use `node --trace-uncaught ...` to show where the exception was thrown)')],
  ['Error: torn; at a.js:2 in load', formatUncaught('Error: torn\n    at load (/app/a.js:2:28)')],
])('a crash quotes its error without the text around it: %s', (error, output) => {
  expect(quoteCrashError(['serving', ...output.split('\n')])).toBe(`it says: ${error}`);
});

it.each([
  ['only a usage text', `Usage: demo${FLAGS}`],
  ['a short usage text', 'starting\nusage: demo PORT'],
  ['an early usage text', `Error: early\nUsage: demo${FLAGS}${'\nserving'.repeat(20)}`],
  ['a marker that is not from Node.js', 'SELEC 1\n^\nserving'],
])('a crash with %s is left to its last lines', (_, output) => {
  expect(quoteCrashError(output.split('\n'))).toBeNull();
});

it('a failed assertion of Redis is quoted and identified by the beginning of its report', () => {
  const buildReport = (assertion: string): string[] => [
    '=== REDIS BUG REPORT START ===',
    `7:M 02 Jan 2027 16:16:21.774 # ==> ${assertion} is not true`,
    ...new Array<string>(200).fill('used_memory:1'),
    'Fast memory test PASSED',
  ];
  const digestOf = (assertion: string) =>
    addCrashCause({ data: {} } as Reason, buildReport(assertion)).data.stackDigest;
  expect(quoteCrashError(buildReport("db.c:53 'found'"))).toBe("it says: db.c:53 'found' is not true");
  expect(digestOf("db.c:53 'found'")).toBe(digestOf("db.c:71 'found'"));
  expect(digestOf("db.c:53 'found'")).not.toBe(digestOf("db.c:53 'size > used'"));
});
