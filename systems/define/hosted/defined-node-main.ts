/** Entry point of a user-defined node's process: `node defined-node.mjs <NodeConfig as JSON>`. */

import path from 'node:path';
import { importUserModule } from '../../../runtime/user-code/user-module.ts';
import { startWatchdog } from '../../../runtime/user-code/watchdog.ts';
import type { NodeConfig } from '../../../world/processes/hosted/control.ts';
import { runNode } from '../../../world/processes/hosted/node-run.ts';
import { STUCK_MS } from '../../../world/simulator/loop-guard.ts';
import { DefinedNode, type DefinedProtocol } from './defined-node.ts';
import type { NodeDefinition } from './node.ts';

const config = JSON.parse(process.argv[2] ?? '') as NodeConfig<DefinedProtocol>;
const { file, id } = config.settings;
const { default: definition } = await importUserModule(file);
// Ends the process if a handler blocks the event loop for too long.
startWatchdog({ afterMs: STUCK_MS.again, folders: [path.dirname(file)], isFatal: true });
runNode(config, (host) => new DefinedNode(definition as NodeDefinition, host, id, config.nodes, config.settings));
