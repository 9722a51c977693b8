/**
 * The features that each operating system supports. Trials, `ordeal doctor` and the manual's table of platforms all
 * follow this one list. A machine may still lack a program or a permission, which the code of each feature finds out by
 * trying.
 */

export const IS_WINDOWS = process.platform === 'win32';

interface PlatformRequirement {
  readonly on: (platform: NodeJS.Platform, processor: string) => boolean;
  readonly needs: string;
}

const LINUX: PlatformRequirement = { on: (platform) => platform === 'linux', needs: 'Linux' };
const UNIX: PlatformRequirement = { on: (platform) => platform !== 'win32', needs: 'Linux or macOS' };

/** The keys are the names that `ordeal doctor` prints. */
export const FEATURES = {
  /** Stopping a process with a signal. */
  pause: UNIX,
  /** Finding the node that owns a socket. */
  sockets: UNIX,
  /** Starting a server through a script for `sh`. */
  shell: UNIX,
  fuse: LINUX,
  faketime: LINUX,
  namespaces: LINUX,
  /** Simulating real programs. Nodes that run on a `Host` are simulated everywhere. */
  simulator: {
    on: (platform, processor) => platform === 'linux' && ['x64', 'arm64'].includes(processor),
    needs: 'Linux on x86-64 or arm64',
  },
} satisfies Record<string, PlatformRequirement>;

export type Feature = keyof typeof FEATURES;

/** Why this platform lacks the feature; null if it has it. */
export function whyPlatformLacks(feature: Feature): string | null {
  const { on, needs } = FEATURES[feature];
  if (on(process.platform, process.arch)) return null;
  const name = IS_WINDOWS ? 'Windows' : process.platform === 'darwin' ? 'macOS' : null;
  return `it needs ${needs}, and this is ${name ?? `${process.platform} on ${process.arch}`}`;
}

/** Throws an Error if this platform lacks the feature. `what` names its use, unless the caller's message does. */
export function requirePlatformFeature(feature: Feature, what?: string): void {
  const reason = whyPlatformLacks(feature);
  if (reason !== null) throw new Error(what === undefined ? reason : `${what} is not possible here: ${reason}`);
}

/**
 * Options of `spawn` that keep Ctrl-C from a child: a process group of its own, or on Windows a hidden console. Windows
 * ends a child with its parent unless it is detached.
 */
export const NEW_PROCESS_GROUP = { detached: !IS_WINDOWS, windowsHide: true } as const;
