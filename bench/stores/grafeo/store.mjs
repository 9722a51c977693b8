import grafeo from '@grafeo-db/js';
import { serializeCalls } from '../library.mjs';

export function open(directory) {
  const db = grafeo.GrafeoDB.create(`${directory}/db.grafeo`);
  db.setCheckpointTriggers({ walBytes: 2 ** 18 });
  return serializeCalls({
    async read(key) {
      const result = await db.execute('MATCH (n:kv {k: $k}) RETURN n.v AS v', { k: key });
      return JSON.parse(result.toArray()[0]?.v ?? 'null');
    },
    async write(key, value) {
      await db.execute('MERGE (n:kv {k: $k}) SET n.v = $v', { k: key, v: JSON.stringify(value) });
    },
    async delete(key) {
      await db.execute('MATCH (n:kv {k: $k}) DELETE n', { k: key });
    },
    compact: () => db.walCheckpoint(),
  });
}
