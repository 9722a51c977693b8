/** Where a system comes from. Functions cannot be sent to the agent, so it loads the system anew. */

import type { Description } from '../yaml/schema.ts';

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
  readonly description: Description | undefined;
  /** The root of its project, and the folder around it that programs see under a fixed path. */
  project(): { readonly root: string; readonly shown: string };
}

/** A source as the agent gets it, with the paths that programs see. */
export type PreparedSource =
  | (BuiltInSource & { readonly bundledDriver: string })
  | { readonly is: 'description'; readonly file: string; readonly description: Description; readonly fields: Fields }
  | { readonly is: 'module'; readonly file: string; readonly modules: Modules; readonly fields: Fields };

/** The fields that the system has. */
type Fields = readonly string[];

/** The user's own modules by their paths, if the system file is TypeScript. */
export type Modules = { readonly [file: string]: Module };

export interface Module {
  /** The user's own files among its imports, by the names that it uses. */
  readonly imports: { readonly [specifier: string]: string };
  /** Absent if Node can run the file as it is. */
  readonly compiled?: { readonly format: 'module' | 'commonjs'; readonly source: string };
}
