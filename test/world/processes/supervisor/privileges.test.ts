import { expect, it } from 'vitest';
import { MS } from '../../../../history/time-units.ts';
import { isAboutPrivileges } from '../../../../world/processes/supervisor/exit-output.ts';
import { PrivilegeEvidence } from '../../../../world/processes/supervisor/privileges.ts';

it.each([
  { isConfirmation: false, startMs: 10, starts: 2 },
  { isConfirmation: false, startMs: 30_000, starts: 2 },
  { isConfirmation: true, startMs: 10, starts: 20 },
  { isConfirmation: true, startMs: 200, starts: 6 },
  { isConfirmation: true, startMs: 30_000, starts: 3 },
])(
  'lifts the watch after $starts failed starts of $startMs ms; confirmation: $isConfirmation',
  ({ isConfirmation, startMs, starts }) => {
    const evidence = new PrivilegeEvidence(isConfirmation);
    for (let start = 1; start < 100 && !evidence.needsPrivileges; start++)
      evidence.noteRefusal('denied', start * startMs * MS);
    expect(evidence.refusalCount).toBe(starts);
  },
);

it.each([
  { line: 'sudo: The "no new privileges" flag is set', isComplaint: true },
  { line: 'insufficient privileges to bind port 53', isComplaint: true },
  { line: 'unable to gain privileges, retrying', isComplaint: true },
  { line: 'failed to acquire privileges', isComplaint: true },
  { line: 'root privileges are required', isComplaint: true },
  { line: 'recovery: loaded 3 users and their privileges', isComplaint: false },
  { line: 'dropped privileges to user db', isComplaint: false },
])('takes $line for a complaint: $isComplaint', ({ line, isComplaint }) => {
  expect(isAboutPrivileges(line)).toBe(isComplaint);
});
