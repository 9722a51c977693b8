/**
 * Describes what a simulated power cut lost: unsynced data and undone metadata changes. The disk model produces it, and
 * a summary is stored as the fault's evidence. Each list begins with the entries that most likely mattered.
 */

export type LostData = {
  readonly path: string;
  readonly bytes: number;
  /** Unsynced bytes that were written after lost ones have survived. */
  readonly reordered?: true;
  /** A sync of these bytes had failed, and they were not written again. */
  readonly syncFailed?: true;
  readonly syncedAgoMs: number | null;
  /** The number of sync calls on this file. */
  readonly syncs: number;
};

export type UndoneChange = {
  readonly kind: 'rename' | 'delete' | 'create' | 'resize';
  readonly path: string;
  /** The new path of a rename. */
  readonly to?: string;
  /** The program synced the file and renamed it, but synced neither the file nor its directory afterwards. */
  readonly onlyFileSynced?: true;
};

export type PowerCutLoss = {
  /** The file with the most unsynced writes comes first: it is more likely the store's log than the largest one is. */
  readonly files: readonly LostData[];
  readonly undone: readonly UndoneChange[];
  readonly directoryChanges: number;
};

const LISTED_MAX = 5;
const KINDS_BY_IMPORTANCE = ['rename', 'delete', 'resize', 'create'];

/** The model keeps the bytes of a path as Latin-1 text. This decodes them as UTF-8. */
export const decodePath = (path: string): string => Buffer.from(path, 'latin1').toString();

/** Keeps only the most important entries, without duplicates, and decodes their paths. */
export function summarizeLoss({ files, undone, directoryChanges }: PowerCutLoss): PowerCutLoss {
  const rank = ({ kind, onlyFileSynced }: UndoneChange): number =>
    onlyFileSynced ? -1 : KINDS_BY_IMPORTANCE.indexOf(kind);
  const distinct = [...new Map(undone.map((change) => [JSON.stringify(change), change])).values()];
  return {
    files: files.slice(0, LISTED_MAX).map((file) => ({ ...file, path: decodePath(file.path) })),
    undone: distinct
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, LISTED_MAX)
      .map((change) => ({ ...change, path: decodePath(change.path), ...(change.to && { to: decodePath(change.to) }) })),
    directoryChanges,
  };
}
