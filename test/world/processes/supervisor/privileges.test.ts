import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { withoutLaterFiles } from '../../../../world/processes/supervisor/first-files.ts';
import { PrivilegeEvidence } from '../../../../world/processes/supervisor/privileges.ts';
import { projectWith } from '../../../project/projects.ts';

/** The last of `later` repeats for ever. Undefined is a start that served. */
function confirm(earlier: readonly string[], later: readonly (string | undefined)[]): Promise<boolean> {
  const evidence = new PrivilegeEvidence();
  for (const refusal of earlier) evidence.noteRefusal(refusal);
  let starts = 0;
  return evidence.confirmRefusals(async () => later[Math.min(starts++, later.length - 1)]);
}

describe('the starts after a trial', () => {
  it.each([
    ['10:01:02 [41] no access', '10:01:02 [42] no access', '10:02:17 [97] no access'],
    ['/tmp/xKd: no access', '/tmp/Pqa: no access', '/tmp/mmZ: no access'],
  ])('confirm "%s" although the line varies', async (first, second, later) => {
    expect(await confirm([first, second], [later])).toBe(true);
  });

  it.each([
    { later: [undefined] },
    { later: ['no access', 'no access', undefined, 'no access'] },
    { later: ['address in use'] },
  ])('do not confirm "no access" with $later', async ({ later }) => {
    expect(await confirm(['no access', 'no access'], later)).toBe(false);
  });

  it('tell lines of JSON apart', async () => {
    const refusal = '{"at":1,"text":"denied"}';
    expect(await confirm([refusal, refusal], ['{"at":2,"text":"locked"}'])).toBe(false);
  });

  it('see only the first files, and leave those of the trial as they were, even after an error', async () => {
    const directory = path.join(projectWith({ 'n1/settings': 'kept', 'n1/log': 'kept' }), 'n1');
    const start = async (): Promise<void> => {
      const seen = readdirSync(directory);
      for (const name of ['settings', 'log', 'lock']) writeFileSync(path.join(directory, name), 'changed');
      throw new Error(`it saw ${seen}.`);
    };
    await expect(withoutLaterFiles(directory, ['settings'], start)).rejects.toThrow('it saw settings.');
    const files = readdirSync(directory).map((name) => [name, readFileSync(path.join(directory, name), 'utf8')]);
    expect(Object.fromEntries(files)).toEqual({ settings: 'kept', log: 'kept' });
  });
});
