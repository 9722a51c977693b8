/** The register workload under Maelstrom's name for it. */

import { register } from './register.ts';
import type { Workload } from './workload.ts';

export const linKv = {
  ...register,
  name: 'lin-kv',
  summary: 'the Maelstrom name for register',
} satisfies Workload;
