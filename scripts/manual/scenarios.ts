/** Formats the scenarios of one kind of hunt as a Markdown table, for the manual (pages.ts). */

import { CATALOGUE } from '../../series/hunt/catalogue.ts';
import { code } from './field.ts';

export function formatScenarioTable(kind: string): string {
  const [, scenarios] = Object.entries(CATALOGUE).find(([name]) => name === kind) ?? [];
  if (scenarios === undefined) throw new Error(`there is no kind of hunt "${kind}"`);
  const rows = scenarios.map(({ name, happens, finds }) => `| ${code(name)} | ${happens} | ${finds} |\n`);
  return `| scenario | what happens | what it finds |\n|---|---|---|\n${rows.join('')}`;
}
