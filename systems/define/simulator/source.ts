/**
 * Says where a system's definition comes from. In a simulated trial its functions run in another process, the agent.
 * Functions cannot be sent there, so the agent loads the system again from this source.
 */

import type { SystemDescription } from '../yaml/schema.ts';

export type SystemSource = BuiltInSource | FileSource;

interface BuiltInSource {
  readonly is: 'built-in';
  readonly name: string;
  /** The package that its client imports. */
  readonly driver: string;
}

interface FileSource {
  readonly is: 'file';
  readonly file: string;
  /** What the file says, if it is YAML. */
  readonly description: SystemDescription | undefined;
  /** The root of its project, and the enclosing folder (`shown`) that simulated programs see under a fixed path. */
  project(): { readonly root: string; readonly shown: string };
}

/** A source as the agent gets it, with the paths that programs see. */
export type PreparedSource =
  | (BuiltInSource & { readonly bundledDriver: string })
  | {
      readonly is: 'description';
      readonly file: string;
      readonly description: SystemDescription;
      readonly fields: Fields;
    }
  | { readonly is: 'module'; readonly file: string; readonly modules: PreparedModules; readonly fields: Fields };

/** The fields that the system has. */
type Fields = readonly string[];

/** The user's own modules by their paths, if any of them is TypeScript. */
export type PreparedModules = { readonly [file: string]: PreparedModule };

export interface PreparedModule {
  /** The user's own files among its imports, by the names that it uses. */
  readonly imports: { readonly [specifier: string]: string };
  /** Absent if Node can run the file as it is. */
  readonly compiled?: { readonly format: 'module' | 'commonjs'; readonly source: string };
}
