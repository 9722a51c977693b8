import { onTestFinished } from 'vitest';
import { STAGE_WRITES } from '../../../../series/hunt/aged/plans.ts';

/**
 * Until the test ends, hunts in this process have only the first stage, because thousands of writes take minutes. That
 * holds on a queue too, where the sender plans the stages.
 */
export function keepStoresYoung(): void {
  const laterStages = STAGE_WRITES.splice(1);
  onTestFinished(() => void STAGE_WRITES.push(...laterStages));
}
