/** The default of `--out`. A page that cannot know its own location expects a nightly run's results there. */
export const DEFAULT_OUT = 'ordeal-nightly';
