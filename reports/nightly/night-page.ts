/** The data behind a night's pages: the night itself, compared with earlier nights. */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { MEMORY_NIGHTS } from './failure-history.ts';
import { gapsOfNight } from './gaps.ts';
import { nightsLike } from './systems.ts';
import {
  failuresOf,
  type GoneFailure,
  goneSince,
  markOf,
  type NightFailure,
  type NightMark,
  type Trend,
  trendsOf,
  untestedSince,
} from './trends.ts';

/** How many earlier nights the trends cover. */
const TREND_NIGHTS = 60;

export interface NightPage {
  readonly night: NightlyRun;
  readonly failures: readonly NightFailure[];
  readonly gone: readonly GoneFailure[];
  /** Earlier violations that may still be there. */
  readonly untested: readonly GoneFailure[];
  readonly gaps: readonly string[];
  /** The strip and each trend end with this night. */
  readonly strip: readonly NightMark[];
  readonly trends: readonly Trend[];
}

/** Pass `earlier` oldest first. A failure counts as new if it is not in the last `nights` of them. */
export function nightPage(night: NightlyRun, earlier: readonly NightlyRun[], nights = MEMORY_NIGHTS): NightPage {
  const others = nightsLike(night, earlier)
    .filter(({ id }) => id !== night.id)
    .slice(-TREND_NIGHTS);
  return {
    night,
    failures: failuresOf(night, earlier, nights),
    gone: goneSince(night, earlier, nights),
    untested: untestedSince(night, earlier, nights),
    gaps: gapsOfNight(night, others),
    strip: [...others, night].map(markOf),
    trends: trendsOf([...others, night]),
  };
}
