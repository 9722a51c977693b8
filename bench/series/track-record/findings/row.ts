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

/** How the bug shows. Two bugs of a store may look alike. */
export interface FindingSymptom {
  /** `broken`: it fails before any fault, where a client's mistake would look the same. */
  readonly anomalies: readonly (AnomalyKindName | 'broken')[];
  /** What the verdict must say, such as the error of a crash. */
  readonly message?: RegExp;
  /** What a hunt must say about the faults that the failure needs. A single trial does not find that out. */
  readonly cause?: RegExp;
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
  /** Missing if no hunt finds the bug by itself. A row that has a spec needs it. */
  readonly symptom?: FindingSymptom;
  readonly byHand: ByHandProgram;
}

export const EXT4_IMAGE = ['root', 'loop devices', 'mkfs.ext4'] as const;

/** In the store's folder. Not every row has this file. */
export const specFileOf = ({ name }: FindingRow): string => `specs/${name}.json`;
