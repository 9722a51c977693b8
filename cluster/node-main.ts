/**
 * Entry point of a node process of the built-in cluster. It is bundled, and runs as `node node.cjs <NodeConfig as
 * JSON>`.
 */

import type { NodeConfig } from '../world/processes/hosted/control.ts';
import { runNode } from '../world/processes/hosted/node-run.ts';
import { createReplica } from './node.ts';
import type { RaftProtocol } from './replica/host.ts';

runNode(JSON.parse(process.argv[2] ?? '') as NodeConfig<RaftProtocol>, createReplica);
