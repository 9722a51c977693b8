import { expect, test } from 'vitest';
import { Edges, WW } from '../../src/graph/edges.ts';
import { findComponents } from '../../src/graph/graph.ts';
import { buildLevelGraph } from '../../src/graph/level-graph.ts';
import { addTimeEdges } from '../../src/graph/time-edges.ts';
import { FAIL } from '../../src/history/history.ts';
import { STRONG } from '../../src/levels/levels.ts';
import { findStrictSerialOrder } from '../../src/list-append/strict-order.ts';
import { buildHistory } from '../cases.ts';
import { createRandom, drawHistory } from '../random-histories.ts';
import { seriesLength } from '../series-length.ts';

test('an order is found exactly if the edges and those of time form no cycle, and it respects them all', () => {
  const draw = createRandom(1);
  const counts = { ordered: 0, cyclic: 0 };
  for (let round = 0; round < seriesLength({ suite: 1500, nightly: 3000 }); round++) {
    const history = buildHistory('list-append', drawHistory('list-append', draw, 8));
    const isCommitted = history.outcome.map((outcome) => Number(outcome !== FAIL));
    const committed = [...isCommitted.keys()].filter((at) => isCommitted[at] === 1);
    const edges = new Edges(history.size);
    const nodes = [...committed, edges.addHelperNode(), edges.addHelperNode()];
    for (let left = draw(8); left > 0; left--) edges.add(nodes[draw(nodes.length)]!, nodes[draw(nodes.length)]!, WW);
    const order = findStrictSerialOrder(edges, history, isCommitted)?.filter((event) => event >= 0);
    addTimeEdges(edges, history, isCommitted);
    for (let at = 1; order !== undefined && at < order.length; at++) edges.add(order[at - 1]!, order[at]!, WW);
    const { hasCycle } = findComponents(buildLevelGraph(edges, 'serializable', STRONG));
    expect(order && [...order.sort()], `round ${round}`).toEqual(hasCycle ? undefined : committed);
    counts[hasCycle ? 'cyclic' : 'ordered']++;
  }
  expect(Math.min(counts.ordered, counts.cyclic)).toBeGreaterThan(500);
});
