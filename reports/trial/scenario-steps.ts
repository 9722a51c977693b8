/** Reads the steps that shrinking on processes has stored with its result. */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { truncate } from '../../runtime/text.ts';
import { formatScriptSteps } from './script-steps.ts';
import type { TrialData } from './trial-data.ts';

const STEPS_MAX = 20;
const STEP_CHARACTERS_MAX = 400;

/** Empty for any other trial. A bundle may hold anything here. */
export function readScenarioSteps({ trial: { provenance } }: TrialData): string[] {
  const { scenarioSteps } = provenance;
  if (!Array.isArray(scenarioSteps)) return [];
  return scenarioSteps.slice(0, STEPS_MAX).map((step) => escapeToOneLine(truncate(String(step), STEP_CHARACTERS_MAX)));
}

/** The numbered steps of a shrunk trial, in whichever world it ran. */
export const formatShrunkSteps = (data: TrialData, max?: number): readonly string[] => [
  ...formatScriptSteps(data, max),
  ...readScenarioSteps(data),
];
