/**
 * Finds the code of a recorded crash site among the sites of a changed store. An edit may rename a site's file, reorder
 * its calls or remove it, whether or not it fixes anything. So this goes by the kind of code, and by files.
 */

import {
  callOfSite,
  fileOfSite,
  isRewritingSite,
  isSendSite,
  isServiceSite,
  phaseOfSite,
  withoutPhase,
} from '../../../history/crash-sites.ts';
import { namesCheckpoint } from '../../../history/crashes/digest.ts';
import type { SeenSites } from '../../../history/schemas/seen-sites.ts';
import { ANY_FILE } from '../../observed/reached.ts';

/** 'routine' code serves ordinary operations. 'occasional' code takes checkpoints, compacts, or rotates logs. */
type CodeKind = 'routine' | 'occasional' | 'recovery' | 'closing';

const APPENDING_CALLS = ['write', 'sync', 'answer', 'send'];
const DRAFT_SUFFIX = /[._-](?:new|next|te?mp|draft|part|partial)$/;

/** A site without the call before it: "sync wal.log". */
export const stepOfSite = (site: string): string => withoutPhase(site).replace(/ after .*/, '');

/** Like "snapshot" and "snapshot.new". The sync of a folder belongs to the file whose name has changed. */
function areOnRelatedFiles(one: string, other: string): boolean {
  const [a = '', b = ''] = [one, other].map((site) => / after \S+ (\S+)/.exec(site)?.[1] ?? fileOfSite(site));
  return a.replace(DRAFT_SUFFIX, '') === b.replace(DRAFT_SUFFIX, '');
}

export const listSeen = (seen: SeenSites | undefined): string[] => (seen ? [...seen.routine, ...seen.other] : []);

/** Whether the site's own call is one that ordinary operations may make, whatever came before it. */
const isRoutineStep = (site: string, { routine }: SeenSites): boolean =>
  isSendSite(site) ||
  (APPENDING_CALLS.includes(callOfSite(site)) && routine.some((other) => fileOfSite(other) === fileOfSite(site)));

export function classifySite(site: string, seen: SeenSites): CodeKind {
  const phase = phaseOfSite(site);
  if (phase !== 'service') return phase;
  // Concurrent operations make their calls in other orders than the preflight's.
  const [, previousCall = 'write'] = / after (\S+)/.exec(site) ?? [];
  const isReordered = isRoutineStep(site, seen) && APPENDING_CALLS.includes(previousCall);
  return isReordered || seen.routine.includes(site) ? 'routine' : 'occasional';
}

/** The calls of checkpoints, compactions and the like, even if these are so frequent that the preflight had one. */
export const listMaintenanceSites = (seen: SeenSites): string[] =>
  listSeen(seen).filter((site) => {
    const kind = classifySite(site, seen);
    return kind === 'occasional' ? !isRoutineStep(site, seen) : kind === 'routine' && isRewritingSite(site);
  });

const listRoutineFiles = ({ routine }: SeenSites) => routine.filter((site) => !isSendSite(site)).map(fileOfSite);

/** A checkpoint empties, replaces or removes a file of ordinary operations. */
const rewritesRoutineFile = (site: string, seen: SeenSites): boolean =>
  isRewritingSite(site) && isServiceSite(site) && listRoutineFiles(seen).includes(fileOfSite(site));

export const showsCheckpoint = (seen: SeenSites): boolean => seen.other.some((site) => rewritesRoutineFile(site, seen));

/** False if the site may as well lie in other occasional code, such as a timer that writes statistics. */
export const isCheckpointSite = (site: string, seen: SeenSites): boolean =>
  classifySite(site, seen) === 'occasional' && (namesCheckpoint(site) || rewritesRoutineFile(site, seen));

export const mayHaveCheckpoint = (seen: SeenSites): boolean =>
  listRoutineFiles(seen).length === 0 || showsCheckpoint(seen);

/**
 * The present sites in the same kind of code as a recorded one. Empty unless one of them shows that this very code has
 * run: it is the site itself, is on the same file, or is new. New occasional code must look like a checkpoint, since a
 * longer run also comes to timers that the failure never saw, such as one that writes statistics.
 */
export function listSuccessors(site: string, recorded: SeenSites | undefined, present: SeenSites): string[] {
  const sites = listSeen(present);
  const listOfKind = (kind: CodeKind): string[] => sites.filter((other) => classifySite(other, present) === kind);
  if (sites.includes(site)) return listOfKind(classifySite(site, present));
  const kind = classifySite(site, recorded ?? present);
  const earlier = listSeen(recorded);
  const isRelated = (other: string): boolean => {
    if (kind === 'occasional' && isRoutineStep(other, present)) return false;
    if (fileOfSite(site) === ANY_FILE) return callOfSite(other) === callOfSite(site);
    if (kind === 'occasional')
      return areOnRelatedFiles(site, other) || (!earlier.includes(other) && mayHaveCheckpoint(present));
    const isOnSameFile = fileOfSite(other) === fileOfSite(site);
    // Appends to a log say nothing about the code that empties it.
    return !earlier.includes(other) || (isOnSameFile && (kind !== 'routine' || !isRewritingSite(site)));
  };
  return listOfKind(kind).some(isRelated) ? listOfKind(kind) : [];
}

/** Routine code may have become occasional, like a checkpoint that no longer comes during the preflight. */
export const hasRunCodeOf = (site: string, recorded: SeenSites | undefined, present: SeenSites): boolean =>
  [recorded, { routine: [], other: listSeen(recorded) }].some((seen) => listSuccessors(site, seen, present).length > 0);
