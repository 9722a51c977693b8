/** What a power cut took, as a fault's evidence records it. Each list begins with what most likely mattered. */

export type LostData = {
  readonly path: string;
  readonly bytes: number;
  readonly syncedAgoMs: number | null;
  /** How often the program called for a sync of this file. */
  readonly syncs: number;
};

export type UndoneChange = {
  readonly kind: 'rename' | 'delete' | 'create' | 'resize';
  readonly path: string;
  /** The new path of a rename. */
  readonly to?: string;
  /** The program synced a file, renamed it, and called for no sync of the new name. */
  readonly onlyFileSynced?: true;
};

export type Loss = {
  /** The file with the most unsynced writes comes first: it is more likely the store's log than the largest one is. */
  readonly files: readonly LostData[];
  readonly undone: readonly UndoneChange[];
  readonly directoryChanges: number;
};

const TOLD_MAX = 5;
const KINDS = ['rename', 'delete', 'resize', 'create'];

export const textOfPath = (path: string): string => Buffer.from(path, 'latin1').toString();

/** Keeps the most telling entries, once each, and turns their paths from bytes into text. */
export function briefly({ files, undone, directoryChanges }: Loss): Loss {
  const rank = ({ kind, onlyFileSynced }: UndoneChange): number => (onlyFileSynced ? -1 : KINDS.indexOf(kind));
  const distinct = [...new Map(undone.map((change) => [JSON.stringify(change), change])).values()];
  return {
    files: files.slice(0, TOLD_MAX).map((file) => ({ ...file, path: textOfPath(file.path) })),
    undone: distinct
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, TOLD_MAX)
      .map((change) => ({ ...change, path: textOfPath(change.path), ...(change.to && { to: textOfPath(change.to) }) })),
    directoryChanges,
  };
}
