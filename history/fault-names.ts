/**
 * In a system with roles, a fault goes by two names: its kind, "kill", and its kind with what it aimed at,
 * "kill:cache".
 */

import type { FaultRecord } from './trial-records.ts';

export function withAim(kind: string, asked: unknown): string {
  const { aim } = (asked ?? {}) as { readonly aim?: unknown };
  return typeof aim === 'string' && !kind.includes(':') ? `${kind}:${aim}` : kind;
}

export const namesOfFault = ({ kind, asked }: FaultRecord): string[] => [...new Set([kind, withAim(kind, asked)])];
