import { createHash } from 'node:crypto';
import { Database } from '@stoolap/node';

/** A primary key must be an integer. */
const idOf = (key) => createHash('sha256').update(key).digest().readUIntBE(0, 6);

export function open(directory) {
  const db = Database.openSync(`${directory}/db?sync_mode=full&checkpoint_interval=5`);
  db.execSync('CREATE TABLE IF NOT EXISTS kv (id INTEGER PRIMARY KEY, v TEXT)');
  return {
    read: (key) => JSON.parse(db.querySync('SELECT v FROM kv WHERE id = $1', [idOf(key)])[0]?.v ?? 'null'),
    write(key, value) {
      const row = [idOf(key), JSON.stringify(value)];
      const { changes } = db.executeSync('UPDATE kv SET v = $2 WHERE id = $1', row);
      if (changes === 0) db.executeSync('INSERT INTO kv VALUES ($1, $2)', row);
    },
    delete(key) {
      db.executeSync('DELETE FROM kv WHERE id = $1', [idOf(key)]);
    },
    compact: () => db.execSync('PRAGMA checkpoint'),
  };
}
