/**
 * Generates docs/reference/catalogue.md from the registries, so that it matches the code.
 *
 * Run `node scripts/write-reference.ts`.
 */

import { writeFileSync } from 'node:fs';
import { OFFERED_MODELS } from '../checker/models/registry.ts';
import { nameOfModel } from '../checker/models/user/user-model.ts';
import { BUGS } from '../cluster/bugs/catalogue.ts';
import { BUILT_IN_FAULTS } from '../nemesis/registry.ts';
import { SYSTEMS } from '../systems/registry.ts';
import type { TrialSystem } from '../systems/running-system.ts';
import { listSupportedFaults, listSupportedWorkloads } from '../trial/spec/supported.ts';
import { WORKLOADS } from '../workload/registry.ts';

/** A Markdown table of strings; a bar in a cell is escaped. */
function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [formatRow(head), `|${head.map(() => '---').join('|')}|`, ...rows.map(formatRow)].join('\n');
}

const code = (name: string): string => `\`${name}\``;

/** Names of the systems that support this fault or workload, or "all". */
function describeSupportingSystems(name: string, listSupported: (system: TrialSystem) => readonly string[]): string {
  const systems = [...SYSTEMS.values()];
  const names = systems.filter((system) => listSupported(system).includes(name)).map((system) => system.name);
  return names.length === systems.length ? 'all' : names.join(', ') || 'a system of your own';
}

export function formatCatalogue(): string {
  const systems = [...SYSTEMS.values()].map(({ name, summary, size: { usual: nodes }, worlds }) => [
    code(name),
    summary,
    String(nodes),
    Object.keys(worlds).join(', '),
  ]);
  const faults = [...BUILT_IN_FAULTS.values()].map(({ name, summary, variant }) => [
    code(name),
    [summary, ...(variant && variant.summary !== summary ? [variant.summary] : [])].join('. Other programs: '),
    describeSupportingSystems(name, (system) => listSupportedFaults(system)) +
      (name === 'lossy' ? ', and your own simulated servers if they use UDP' : ''),
  ]);
  const workloads = [...WORKLOADS.values()].map(({ name, summary, model }) => [
    code(name),
    summary ?? '',
    code(nameOfModel(model)),
    describeSupportingSystems(name, listSupportedWorkloads),
  ]);
  const models = OFFERED_MODELS.map(({ name, summary, conventions }) => [code(name), summary, conventions]);
  return `# Catalogue

The built-in systems, faults, workloads and models that [the flags](commands.md) accept. This page is generated from the code by
\`node scripts/write-reference.ts\`; a test fails when it is out of date.

## Systems (\`--system\`)

${formatTable(['name', 'what it is', 'nodes', 'runs on (`--world`)'], systems)}

[A file of your own](../guides/your-store.md) is a system, too.

## Faults (\`--faults\`)

${formatTable(['name', 'what happens', 'possible for'], faults)}

A [system file](../guides/your-store.md) gets \`partition\`, \`kill\`, \`pause\`, \`slow\`, \`chase\`, \`late-request\` and \`lost-reply\`, and the faults of
[power, disks and clocks](../guides/faults.md#power-disks-and-clocks). With \`status\` and \`admin\`, it also gets \`membership\`, \`wipe\` and \`transfer\`; \`compact\` needs only \`admin\`.
A server that is already running (\`--set url=…\`) gets no faults.

## Workloads (\`--workload\`)

${formatTable(['name', 'what clients do', 'judged by', 'possible for'], workloads)}

## Models (\`ordeal check --model\`)

${formatTable(['name', 'what it describes', 'operation → result'], models)}

[History formats](history-formats.md) says how values and times are read, and [consistency models](consistency-models.md) what \`--expect\` can change.

## Planted bugs (\`--bug\`)

\`ordeal bugs\` lists ${BUGS.filter(({ breaks }) => breaks.length > 0).length} bugs and a harmless control that [can be switched on](../guides/cluster.md#plant-a-bug) in the built-in cluster.
`;
}

if (process.argv[1]?.endsWith('write-reference.ts'))
  writeFileSync(new URL('../docs/reference/catalogue.md', import.meta.url), formatCatalogue());
