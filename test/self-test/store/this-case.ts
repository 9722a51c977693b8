import type { Case } from '../case.ts';

/** project.ts writes it into each compiled file, so that Ordeal sees another case as changed code. */
declare const THIS_CASE: Case;

export const thisCase = THIS_CASE;
