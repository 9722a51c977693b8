/** What `check` says about a file whose records have no clients and long arguments. */

import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkRun } from '../../../../checker/files/check-run.ts';
import { createUserModel } from '../../../../checker/models/registry.ts';
import type { Model } from '../../../../checker/models/user/user-model.ts';
import { buildCheckedFileJson } from '../../../../cli/check/json.ts';
import { readRawHistory } from '../../../../history/files/read-history.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../../reports/trial/trial-data.ts';

/** The last of the leases gets a locker that is taken. */
async function explainDoubleLease(count: number, hints: Partial<Model> = {}) {
  const step: Model['step'] = (taken, { value }, result) => {
    const lockers = taken as number[];
    const { locker } = Object(value);
    const isFree = !lockers.includes(locker);
    return result !== undefined && result !== isFree ? undefined : isFree ? [...lockers, locker] : lockers;
  };
  const rows = Array.from({ length: count }, (_, at) => {
    const value = { station: 'north-west terminal, lower level', locker: 100 + (at % (count - 1)), size: 'large' };
    return JSON.stringify({ f: 'lease', value, result: true, start: 2 * at, end: 2 * at + 1 });
  });
  const checked = await checkRun('file', (flags) => readRawHistory(Readable.from([rows.join('\n')]), flags), {
    model: createUserModel('lockers', { ...hints, init: () => [], step }),
  });
  const { operations, verdict, notation = {} } = checked;
  if (verdict?.outcome !== 'violation') throw new Error(`${checked.outcome}: ${checked.error}`);
  const data = { ...trialOfHistory('file', operations, verdict, {}, []), notation };
  return { sentence: describeTrialVerdict(data), json: buildCheckedFileJson(checked), data };
}

it.each([2, 30])(
  "a violation among %i calls quotes the model's describe as text, and names no client",
  async (count) => {
    const { sentence, json, data } = await explainDoubleLease(count, {
      describe: ({ value }: { value: unknown }) => `<i>lease ${Object(value).locker}</i>`,
    });
    expect(sentence).toContain('“<i>lease 100</i>”');
    expect(json).toMatchObject({ culprits: [{ client: null }] });
    expect(JSON.stringify(json)).toContain('<i>lease 100</i>');
    const page = renderReport(data).replace(/<script.*?<\/script>/gs, '');
    expect(page).toContain('&lt;i&gt;lease 100');
    expect(page + sentence).not.toMatch(/<i>lease 100<\/i>(?!”)|client \d/);
  },
);

it('without describe, a long argument is shown from the field that differs, and is not quoted again', async () => {
  const { sentence } = await explainDoubleLease(30);
  expect(sentence).toContain('the lease of {…,"locker":100,');
});
