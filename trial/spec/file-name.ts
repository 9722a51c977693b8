import { withSlashes } from '../../runtime/slashes.ts';

/** True for a path ("./orders.ts", "/home/me/store.js", "store.js"); false for a built-in name such as "raft". */
export function isFileName(name: string): boolean {
  return withSlashes(name).includes('/') || /\.[cm]?[jt]s$/.test(name) || isYaml(name);
}

/** Turns "./orders.ts" into "orders". A name that is not a path is returned unchanged. */
export function fileStem(name: string): string {
  return isFileName(name)
    ? withSlashes(name)
        .replace(/^.*\//, '')
        .replace(/\.[cm]?[jt]s$/, '')
    : name;
}

export const isYaml = (name: string): boolean => /\.ya?ml$/i.test(name);
