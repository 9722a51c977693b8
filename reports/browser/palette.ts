/** Reads the style sheet's colours, so that canvases match the reader's light or dark theme. */

const CSS_VARIABLES = [
  'surface',
  'sunk',
  'line',
  'ink',
  'muted',
  'ok',
  'ok-edge',
  'fail',
  'info',
  'info-soft',
  'bad',
  'bad-soft',
  'fault',
  'fault-soft',
  'fault-ink',
  'leader',
  'candidate',
  'follower',
  'leader-ink',
  'focus',
  'order',
  'order-soft',
  'series-green',
  'series-orange',
  'series-pink',
  'series-teal',
] as const;

export type Palette = { readonly [name in (typeof CSS_VARIABLES)[number]]: string };

export function readPalette(): Palette {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(CSS_VARIABLES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()])) as Palette;
}

/** Calls back when the reader switches between the light and dark themes. */
export function onSchemeChange(listener: () => void): void {
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', listener);
}

/** Diagonal hatching, which marks unknown or idle items without relying on colour. */
export function createHatchPattern(
  context: CanvasRenderingContext2D,
  lineColour: string,
  background: string,
  step = 6,
): CanvasPattern | string {
  const tile = document.createElement('canvas');
  tile.width = step;
  tile.height = step;
  const tileContext = tile.getContext('2d');
  if (tileContext === null) return background;
  tileContext.fillStyle = background;
  tileContext.fillRect(0, 0, step, step);
  tileContext.strokeStyle = lineColour;
  tileContext.lineWidth = step / 4;
  tileContext.beginPath();
  for (const shift of [-step, 0, step]) {
    tileContext.moveTo(shift - 1, step + 1);
    tileContext.lineTo(shift + step + 1, -1);
  }
  tileContext.stroke();
  return context.createPattern(tile, 'repeat') ?? background;
}
