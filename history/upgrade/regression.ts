import { isRecord, type Json } from '../operation.ts';
import { fieldsOf } from './stored-json.ts';

/**
 * Up to 0.3.0, which wrote specs of version 1, symptoms had other names. Without them, a rerun is compared by the
 * check that failed.
 */
export function upgradeRegression(entry: Json): Json {
  if (!isRecord(entry) || fieldsOf(entry.spec).version !== 1) return entry;
  const { symptoms: _, ...rest } = entry;
  return rest;
}
