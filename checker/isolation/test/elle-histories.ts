/** Reads Elle's histories in EDN or JSON, one map per event. Supports only the syntax that these files use. */

import { HistoryBuilder, type HistoryKind, type TransactionHistory, type Value } from '../src/history/history.ts';

interface Event {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly process?: number;
  readonly value: readonly (readonly [f: string, key: Value, value: Value | readonly Value[]])[];
}

/** Maps become objects, keywords become strings, and nil becomes null. */
const jsonOf = (edn: string): string =>
  edn
    .replace(/,/g, ' ')
    .replace(/\bnil\b/g, 'null')
    .replace(/:([\w-]+)/g, '"$1"')
    .replace(/\s+/g, ' ')
    .replace(/([\w"\]}]) (?=["\w[{-])/g, '$1,')
    .replace(/\{([^}]*)\}/g, (_, entries: string) => {
      let depth = 0;
      let isKey = true;
      let text = '';
      for (const letter of entries.trim()) {
        if (letter === '[') depth++;
        if (letter === ']') depth--;
        const parts = letter === ',' && depth === 0;
        text += parts && isKey ? ':' : letter;
        if (parts) isKey = !isKey;
      }
      return `{${text}}`;
    });

export const parseElleHistory = (kind: HistoryKind, text: string): TransactionHistory => {
  const events: readonly Event[] = text.startsWith('[')
    ? JSON.parse(text)
    : text
        .trim()
        .split('\n')
        .filter((line) => !line.includes(':nemesis'))
        .map((line) => JSON.parse(jsonOf(line)));
  const builder = new HistoryBuilder(kind);
  const open = new Map<number | undefined, { readonly transaction: number; readonly event: Event }>();
  const complete = (transaction: number, { type, value }: Event): void => {
    builder.complete(transaction, type === 'ok' || type === 'fail' ? type : 'info');
    for (const [f, key, found] of value) {
      if (f !== 'r') builder.write(key, found as Value);
      else if (kind === 'list-append') builder.readList(key, (found ?? []) as readonly Value[]);
      else builder.readRegister(key, found as Value);
    }
  };
  for (const event of events) {
    if (event.type === 'invoke') open.set(event.process, { transaction: builder.invoke(event.process ?? null), event });
    else {
      complete(open.get(event.process)!.transaction, event);
      open.delete(event.process);
    }
  }
  for (const { transaction, event } of open.values()) complete(transaction, { ...event, type: 'info' });
  return builder.finish();
};
