/** The other names under which Elle and the literature know the levels. Adya's (1999) begin with "PL". */

/** Without predicates, repeatable read is serializability; PostgreSQL's is snapshot isolation. */
export const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['strong-serializable', 'strict-serializable'],
  ['session-serializable', 'strong-session-serializable'],
  ['conflict-serializable', 'serializable'],
  ['view-serializable', 'serializable'],
  ['1sr', 'serializable'],
  ['repeatable-read', 'serializable'],
  ['strong-session-consistent-view', 'strong-session-parallel-snapshot-isolation'],
  ['consistent-view', 'parallel-snapshot-isolation'],
  ['causal-cerone', 'causal'],
  ['pl-ss', 'strict-serializable'],
  ['pl-3', 'serializable'],
  ['pl-3u', 'update-serializable'],
  ['pl-2.99', 'serializable'],
  ['pl-si', 'snapshot-isolation'],
  ['pl-fcv', 'forward-consistent-view'],
  ['pl-2+', 'parallel-snapshot-isolation'],
  ['pl-msr', 'monotonic-snapshot-read'],
  ['pl-2l', 'monotonic-view'],
  ['pl-cs', 'cursor-stability'],
  ['pl-2', 'read-committed'],
  ['pl-1', 'read-uncommitted'],
  ['strong-pl-2', 'strong-read-committed'],
  ['strong-pl-1', 'strong-read-uncommitted'],
  ['strong-session-pl-2', 'strong-session-read-committed'],
  ['strong-session-pl-1', 'strong-session-read-uncommitted'],
]);

/** Our name for a level, whatever its case, spaces and leading colon. The result may be no level at all. */
export const normalizeLevelName = (text: string): string => {
  const name = text.trim().replace(/^:/, '').toLowerCase().replace(/[ _]/g, '-');
  return SYNONYMS.get(name) ?? name;
};
