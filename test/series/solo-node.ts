/** A store in which only n1 serves, so its nodes never talk. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';

/** The line on which `statement` stands. It runs at each request, and `asked` counts those. */
export const STATEMENT_LINE = 9;

export function writeSolo(folder: string, statement = '', definition = ''): string {
  const file = path.join(folder, 'solo.mjs');
  writeFileSync(
    file,
    `export default { name: 'solo', nodes: 3, operations: ['read', 'write'], ${definition}
  start(host) {
    const saved = host.disk.read('data');
    const values = new Map(saved === null ? [] : JSON.parse(new TextDecoder().decode(saved)));
    const waiting = [];
    let asked = 0;
    return { request(operation, reply) {
      asked++;
      ${statement}
      if (host.id !== 'n1') return reply.notDone('ask n1');
      if (waiting.push([operation, reply]) === 1) serve();
    } };
    function serve() {
      const [{ f, key, value }, reply] = waiting[0];
      if (f === 'write') values.set(key, value);
      host.disk.replace('data', new TextEncoder().encode(JSON.stringify([...values])), () => {
        reply.ok(f === 'read' ? (values.get(key) ?? null) : null);
        waiting.shift();
        if (waiting.length > 0) serve();
      });
    }
  },
};
`,
  );
  return file;
}
