import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { checkFiles } from '../../checker/files/check-files.ts';
import type { CheckedFile, CheckFilesOptions } from '../../checker/files/checked-file.ts';
import { laidOut } from './record-layouts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-layouts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(text: string, name = 'run'): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function check(texts: string | readonly string[], options: CheckFilesOptions = {}): Promise<CheckedFile> {
  const paths = [texts].flat().map((text, at) => saved(text, `run-${at}`));
  return (await checkFiles(paths, options).next()).value;
}

const flagsIn = ({ error }: CheckedFile): string[] =>
  [...(error ?? '').matchAll(/--columns '?([^\s']*[^\s',;])/g)].map(([, columns]) => columns as string);

it('a history in a generated layout gets its verdict, or a refusal whose flag gives that verdict', async () => {
  for (let seed = 1; seed <= 400; seed++) {
    const { text, truth, mark } = laidOut(seed);
    const checked = await check(text);
    const told = `seed ${seed}: ${checked.error}\n${text}`;
    if (mark === null || checked.outcome !== 'broken') {
      expect(checked.outcome, told).toBe(truth);
      continue;
    }
    // The user knows what the word means. For a status, the refusal offers one meaning and lists the others.
    const offered = new RegExp(
      `${mark.field === 'status' ? '\\w+' : mark.meaning}(=[\\w.]*${mark.field}:${mark.word})`,
    );
    const columns = flagsIn(checked)
      .find((flag) => offered.test(flag))
      ?.replace(offered, `${mark.meaning}$1`);
    expect(columns, told).toBeDefined();
    expect((await check(text, { columns: `${columns}` })).outcome, told).toBe(truth);
  }
});
