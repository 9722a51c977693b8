/** Formats the scenarios as a Markdown table, for the manual (pages.ts). */

import { listScenariosOf, SCENARIOS } from '../../series/hunt/scenarios/table.ts';
import { code } from './field.ts';

const KINDS = ['servers', 'processes', 'programs', 'hosted'] as const;

export function formatScenarioTable(): string {
  const rows = SCENARIOS.map((scenario) => {
    const { name, aliases = [], happens, finds } = scenario;
    const names = code(name) + (aliases.length > 0 ? ` (also ${aliases.map(code).join(', ')})` : '');
    const kinds = KINDS.filter((kind) => listScenariosOf(kind).includes(scenario));
    return `| ${names} | ${kinds.join(', ')} | ${happens} | ${finds} |\n`;
  });
  return `| scenario | for | what happens | what it finds |\n|---|---|---|---|\n${rows.join('')}`;
}
