import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { ZVecCollectionSchema, ZVecCreateAndOpen, ZVecDataType, ZVecOpen } from '@zvec/zvec';

/** Ids are limited in length and in their characters. */
const idOf = (key) => createHash('sha256').update(key).digest('hex').slice(0, 16);

function throwIfFailed({ ok, code, message }) {
  if (!ok) throw new Error(`${code}: ${message}`);
}

export function open(directory) {
  const path = `${directory}/db`;
  const schema = new ZVecCollectionSchema({
    name: 'registers',
    vectors: { name: 'embedding', dataType: ZVecDataType.VECTOR_FP32, dimension: 2 },
    fields: [{ name: 'v', dataType: ZVecDataType.STRING }],
  });
  const collection = existsSync(path) ? ZVecOpen(path) : ZVecCreateAndOpen(path, schema);
  return {
    read: (key) => JSON.parse(collection.fetchSync(idOf(key))[idOf(key)]?.fields.v ?? 'null'),
    write(key, value) {
      const fields = { v: JSON.stringify(value) };
      throwIfFailed(collection.upsertSync({ id: idOf(key), vectors: { embedding: [1, 0] }, fields }));
    },
    delete(key) {
      const status = collection.deleteSync(idOf(key));
      if (status.code !== 'ZVEC_NOT_FOUND') throwIfFailed(status);
    },
    compact: () => collection.optimizeSync(),
  };
}
