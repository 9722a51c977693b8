import { readFileSync } from 'node:fs';
import type { IsolationPage } from '../../reports/isolation/page.ts';
import type { SurveyedSystem } from '../../reports/isolation/survey.ts';

/** What `ordeal isolation --json` found with `postgres --tries 10` and `mariadb --tries 5`. */
export function isolationPage(): IsolationPage {
  const lines = readFileSync(new URL('isolation-survey.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n');
  const systems = lines.map((line) => JSON.parse(line) as SurveyedSystem);
  return { systems, date: '2026-12-22', command: 'npx ordeal isolation postgres mariadb' };
}
