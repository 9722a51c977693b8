/** What it takes to reproduce one of our own findings. Each file in stores/ has the rows of one store. */

import type { AnomalyKindName } from '../../../../checker/explain/kinds.ts';
import type { CondaPackage, DebianPackage } from '../rows.ts';

/** The release in which a finding reproduces, and where it comes from. */
export interface PinnedStore {
  /** Its name and version. */
  readonly title: string;
  /** Its folder in bench/stores. A package.json there pins the packages from npm. */
  readonly folder: string;
  readonly isCluster?: true;
  /** The only npm package whose install script runs, and the programs that the script needs. */
  readonly installScript?: { readonly package: string; readonly needs?: readonly string[] };
  /** Unpacked without their dependencies. */
  readonly debian?: readonly DebianPackage[];
  readonly conda?: CondaPackage;
  /** Further programs and libraries, by the path that Debian would give them. A relative target is in `conda`. */
  readonly links?: Readonly<Record<string, string>>;
}

/** The first python3 on PATH may be another version, with which a seed runs differently. */
export const DEBIAN_PYTHON = { 'usr/bin/python3': '/usr/bin/python3' };

export interface FindingHunt {
  /** The value of `--scenario`. */
  readonly scenario: string;
  /** The first seed, if a hunt from seed 1 takes minutes longer. */
  readonly seed?: number;
  readonly workload?: string;
  readonly faults?: string;
  /** The values of `--set`. */
  readonly set?: readonly string[];
  readonly anomalies: readonly AnomalyKindName[];
  /** What the verdict must say, to tell this bug from the store's others: the error of a crash, or a needed fault. */
  readonly message?: RegExp;
}

/** A program in the store's folder that shows the bug without Ordeal. */
export interface ByHandProgram {
  readonly command: readonly [string, ...string[]];
  readonly needs?: readonly ('root' | 'loop devices' | 'mkfs.ext4' | 'strace' | 'go')[];
  /** Matches its output only if the bug occurred. */
  readonly pattern: RegExp;
}

export interface FindingRow {
  readonly name: string;
  readonly store: PinnedStore;
  readonly finding: string;
  /** Missing if no hunt has found the bug, or none finds it soon enough in this version. */
  readonly hunt?: FindingHunt;
  readonly byHand: ByHandProgram;
}

export const EXT4_IMAGE = ['root', 'loop devices', 'mkfs.ext4'] as const;
