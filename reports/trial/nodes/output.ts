/** Shows what the nodes logged around an anomaly, because their logs often name the cause. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { ended, type Json } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { html, type Markup } from '../../escape.ts';
import { moment } from '../../times.ts';
import { listed, shortened } from '../../wording.ts';
import { nearest } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';
import { inOrder } from './timeline.ts';

/** Lines further from the anomaly than this are treated as unrelated. */
const AROUND_NS = 1e9;
const LINES_MAX = 12;
const LINE_CHARS_MAX = 300;

/** Renders the lines that the nodes involved logged around the time of the anomaly. Returns null if there are none. */
export function nodeOutput(data: TrialData, anomaly: Anomaly): Markup | null {
  const { nodes, lines } = linesAround(data, anomaly);
  if (lines.length === 0) return null;
  const all = lines.map((line) => `${moment(line.at)}  ${line.node}  ${shortened(line.text, LINE_CHARS_MAX)}\n`);
  // A database logs the conflicts of other transactions all the time.
  const isOpen = data.verdict.isolation === undefined;
  return html`<details class="core-table"${isOpen ? html` open` : null}><summary>What ${listed(nodes)} logged around that time</summary>
<pre class="log" tabindex="0">${all}</pre></details>`;
}

export function linesAround(
  data: TrialData,
  { at, core, facts }: Anomaly,
): { readonly nodes: readonly string[]; readonly lines: readonly LogLine[] } {
  const { clues = [] } = data.verdict;
  const members = new Set(core);
  const operations = data.operations.filter(({ index }) => members.has(index));
  const moments = [at, ...operations.flatMap((operation) => [operation.invokedAt, ended(operation)])];
  // The node that answered may only have forwarded the request.
  const leaders = moments.map((one) => leaderAt(data, one));
  moments.push(...clues.map((clue) => clue.at));
  const named = [...operations.map(({ node }) => node), ...nodesIn(facts.nodes), ...nodesIn(facts.detail)];
  named.push(...leaders, ...clues.flatMap((clue) => clue.nodes));
  const away = (line: LogLine): number => Math.min(...moments.map((one) => Math.abs(line.at - one)));
  // With roles, the cause is often behind the node that answered.
  const { roles, client } = data.trial.provenance;
  const others = new Set([
    ...(roles === undefined ? [] : data.trial.nodes),
    ...(client === undefined ? [] : ['client']),
  ]);
  const alsoLogged = data.logs
    .filter((line) => others.has(line.node) && away(line) <= AROUND_NS)
    .map(({ node }) => node);
  const nodes = inOrder([...new Set([...named.filter((node) => node !== null), ...alsoLogged])]);
  const perNode = Math.ceil(LINES_MAX / Math.max(1, nodes.length));
  const lines = nodes.flatMap((node) =>
    nearest(
      data.logs.filter((line) => line.node === node && away(line) <= AROUND_NS),
      perNode,
      away,
    ),
  );
  return { nodes, lines: lines.sort((a, b) => a.at - b.at) };
}

/** The node that became leader last. */
function leaderAt({ nodeEvents }: TrialData, at: number): string | null {
  return (
    nodeEvents.findLast((event) => event.kind === 'status' && event.role === 'leader' && event.at <= at)?.node ?? null
  );
}

/** Extracts the node names from one of an anomaly's facts. */
function nodesIn(fact: Json | undefined): readonly string[] {
  if (Array.isArray(fact)) return fact.filter((node) => typeof node === 'string');
  const { node } = (fact ?? {}) as { readonly node?: Json };
  return typeof node === 'string' ? [node] : [];
}
