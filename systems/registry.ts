/** The built-in systems by name. */

import { withSecretOptions } from './define/secret-options.ts';
import { adaptBuiltInSystem } from './define/user-system.ts';
import { createMaelstromSystem } from './maelstrom/system.ts';
import { raft } from './raft/raft.ts';
import type { TrialSystem } from './running-system.ts';
import { SERVERS } from './servers.ts';

const servers = SERVERS.map((server) => withSecretOptions(adaptBuiltInSystem(server), server.system));
const BUILT_IN: readonly TrialSystem[] = [raft, ...servers, createMaelstromSystem(new Map())];

export const SYSTEMS: ReadonlyMap<string, TrialSystem> = new Map(BUILT_IN.map((system) => [system.name, system]));

export const DEFAULT_SYSTEM = raft.name;
