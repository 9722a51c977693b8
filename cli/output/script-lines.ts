/** Formats the steps of a trial's script for the terminal. */

import { abridgeSteps } from '../../reports/trial/script-steps.ts';

const STEPS_MAX = 25;

export const formatScriptLines = (steps: readonly string[] = []): string[] =>
  abridgeSteps(steps, STEPS_MAX).map((step) => `      ${step}`);
