/**
 * A crash site is a call of a simulated server that changes durable state, or the first send after one. The tracer
 * names it (world/simulator/tracer/disk/crash-sites.c) by the call, its file and the call before: "sync wal-#.log after
 * write". While a node recovers, or closes after SIGTERM, the same call is another site.
 */

const IN_RECOVERY = ' in recovery';
const WHILE_CLOSING = ' while closing';
const FILE_CALL = '(write|overwrite|sync|truncate|allocate|create|rename|remove)';
export const SITE_NAME = new RegExp(
  `^(${FILE_CALL} [!-~]+( after ${FILE_CALL}( [!-~]+)?)?|(answer|send) after ${FILE_CALL})(${IN_RECOVERY}|${WHILE_CLOSING})?$`,
);

export const isRecoverySite = (site: string): boolean => site.endsWith(IN_RECOVERY);
export const toRecoverySite = (site: string): string => site + IN_RECOVERY;
export const isClosingSite = (site: string): boolean => site.endsWith(WHILE_CLOSING);
export const toClosingSite = (site: string): string => site + WHILE_CLOSING;
export const withoutPhase = (site: string): string => site.replace(IN_RECOVERY, '').replace(WHILE_CLOSING, '');

export type SitePhase = 'recovery' | 'service' | 'closing';

export const phaseOfSite = (site: string): SitePhase =>
  isRecoverySite(site) ? 'recovery' : isClosingSite(site) ? 'closing' : 'service';
export const isServiceSite = (site: string): boolean => phaseOfSite(site) === 'service';

export const callOfSite = (site: string): string => site.slice(0, site.indexOf(' '));
export const isSendSite = (site: string): boolean => ['answer', 'send'].includes(callOfSite(site));
export const fileOfSite = (site: string): string | undefined => (isSendSite(site) ? undefined : site.split(' ')[1]);

/** No checkpoint or compaction can do without one of these calls. */
export const isRewritingSite = (site: string): boolean =>
  ['overwrite', 'truncate', 'rename', 'remove'].includes(callOfSite(site));

/** The file call before the site's own. Its file is named only if it is another one. */
export function previousCallOfSite(site: string): { call: string; file: string | undefined } | undefined {
  const [call, file] = withoutPhase(site)
    .split(' ')
    .slice(isSendSite(site) ? 2 : 3);
  return call === undefined ? undefined : { call, file };
}
