/**
 * A mistake in a node's file makes the trial broken, and is named. It is never a pass, and never a crash of the
 * store.
 */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { addFile, ownSpec } from '../../../own-definitions.ts';

/** A correct register. `line` runs in the 50th request, which is after the preflight. */
function nodeFile({ line = '', atStart = '', invariant = '() => {}', handlers = '' }): string {
  const file = path.join(scratchDirectory(), 'node.mjs');
  const text = `export default {
    name: 'one', nodes: 1, operations: ['read', 'write'],
    start(host) {
      let [values, count, bytes] = [new Map(), 0, Uint8Array.of(1)]; ${atStart}
      return {
        request({ f, key, value }, reply) {
          if (++count === 50) try { ${line} } catch {}
          reply.ok(f === 'read' ? values.get(key) : void values.set(key, value));
        },
        state: () => count, ${handlers}
      };
    },
    invariants: { mine: ${invariant} },
  };`;
  writeFileSync(file, text);
  return file;
}

async function verdictOf(parts: Parameters<typeof nodeFile>[0]) {
  const system = nodeFile(parts);
  await addFile('system', system);
  return (await simulateTrial(ownSpec({ seed: 1, world: 'simulator', system, faults: [], timeMs: 1000 }))).verdict;
}

async function expectBroken(parts: Parameters<typeof nodeFile>[0], ...words: string[]): Promise<void> {
  const { outcome, reasons } = await verdictOf(parts);
  expect(outcome).toBe('broken');
  for (const word of words) expect(reasons[0]).toContain(word);
}

describe('an invariant', () => {
  it('holds while it returns false, undefined, null, 0 or an empty text', async () => {
    const invariant = "([{ state }]) => [false, undefined, null, 0, ''][state % 5]";
    expect((await verdictOf({ invariant })).outcome).toBe('pass');
  });

  it('is broken by a text', async () =>
    expect((await verdictOf({ invariant: "([{ state }]) => state > 9 && 'many'" })).outcome).toBe('violation'));

  it.each([
    ['true', 'returned true'],
    ['[]', 'returned []'],
    ["['a']", "returned [ 'a' ]"],
    ["new Error('a')", 'returned the error "a"'],
    ['Promise.reject()', 'returned a promise'],
    ['NaN', 'returned NaN'],
    ['typo', 'typo is not defined'],
  ])('may not return %s', (result, words) =>
    expectBroken({ invariant: `([{ state }]) => state > 9 && ${result}` }, 'the invariant "mine"', words),
  );

  it('that is written with every() is refused, even if it never holds', () =>
    expectBroken({ invariant: '(nodes) => nodes.every(({ state }) => state < 0)' }, 'returned true'));

  it('is refused among the handlers', () => expectBroken({ handlers: 'invariants: {}' }, 'belongs beside "start"'));

  it('may not ask for a state that no node shows', () =>
    expectBroken({ handlers: 'state: undefined', invariant: '([node]) => node.state?.bad' }, 'have no state()'));

  it('does not get a promise as a state', () =>
    expectBroken({ handlers: 'async state() {}' }, 'state of', 'a promise'));
});

describe('a wrong call of the host', () => {
  it.each([
    ["host.disk.append('log', 'text')", 'disk.append', "'text'"],
    ["host.disk.append('a/b', bytes)", 'disk.append', "'a/b'"],
    ["host.disk.replace('log', [1], () => {})", 'disk.replace', '[ 1 ]'],
    ["host.disk.sync('log')", 'disk.sync', 'undefined'],
    ["host.disk.truncate('log', -1)", 'disk.truncate', '-1'],
    ["host.disk.replace('log', bytes, () => {}); host.disk.append('log', bytes)", 'disk.append', 'being replaced'],
    ["host.disk.append('log', bytes); host.disk.read('log')", 'disk.read', 'unsynced'],
    ["host.send('n7', 1)", 'host.send', "'n7'"],
    ["host.send('n1', { values })", 'host.send', 'Map('],
    ["const a = []; a.push(a); host.send('n1', a)", 'host.send', 'contains itself'],
    ['host.after(() => {}, 5)', 'host.after', 'Function'],
    ["host.random('timer', 'n1')", 'host.random', "'n1'"],
    ['reply.ok([NaN])', 'reply.ok', 'NaN'],
  ])('is named with its line, although the node would catch an error: %s', (line, name, value) =>
    expectBroken({ line }, `${name} of the system`, value, 'node.mjs:7'),
  );

  it.each([{ line: 'reply.ok(1n)' }, { atStart: 'host.disk.read(1n).length;' }])(
    'is named on processes too: %o',
    async (parts) => {
      const file = nodeFile(parts);
      const { code, out } = await ordealInProcess(
        path.dirname(file),
        'run',
        '--system',
        file,
        '--faults',
        'none',
        '--quiet',
        '--json',
      );
      expect({ code, out }).toEqual({ code: 4, out: expect.stringMatching(/1n \(see node\.mjs:\d/) });
    },
  );

  it('may be a write that answers false, which is no lost write', () =>
    expectBroken({ line: "if (f === 'write') return reply.ok(false); count--;" }, 'write was answered with false'));

  it('is told from calls that are only unusual', async () => {
    const line = `host.log(values); host.nodes.pop(); host.random('once'); host.after(-1, () => {});
      host.send('n1', { bytes: Buffer.of(1), reply, none: undefined });
      host.disk.replace('log', bytes, () => {
        host.disk.append('log', bytes);
        host.disk.sync('log', () => host.disk.read('log'));
      });
      return reply.notDone(new Error('busy'));`;
    expect((await verdictOf({ line })).outcome).toBe('pass');
  });
});

it.each([
  [{ atStart: 'return;' }, 'it returned undefined'],
  [{ handlers: 'onMessage() {}' }, 'must be called "message"'],
])('start must return handlers: %o', (parts, words) => expectBroken(parts, 'start of the system', words));
