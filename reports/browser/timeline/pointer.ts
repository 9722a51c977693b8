/** The pointer on the timeline: drag to move, click to select, Ctrl and wheel to zoom. */

import type { Selection, View } from './view.ts';

/** If the pointer moves fewer pixels than this, the gesture is a click rather than a drag. */
const CLICK_PIXELS = 4;

/** Maps pointer positions to the timeline. */
interface Surface {
  /** How far the timeline's rows are scrolled. */
  readonly top: () => number;
  /** The left edge and the width of the plot area, in pixels. */
  readonly left: () => number;
  readonly timeWidth: () => number;
  readonly timeAt: (x: number) => number;
  readonly hit: (x: number, y: number) => Selection | null;
  readonly click: (x: number, y: number) => void;
}

export function listenToPointer(canvas: HTMLCanvasElement, view: View, surface: Surface): void {
  const { top, left, timeWidth, timeAt, hit, click } = surface;
  let drag: { readonly x: number; readonly from: number; readonly to: number; moved: boolean } | null = null;
  const positionOf = (event: MouseEvent): { readonly x: number; readonly y: number } => {
    const box = canvas.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top + top() };
  };
  canvas.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    const { x } = positionOf(event);
    const { from, to } = view.state;
    drag = { x, from, to, moved: false };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    const { x, y } = positionOf(event);
    if (drag !== null && (drag.moved || Math.abs(x - drag.x) >= CLICK_PIXELS)) {
      drag.moved = true;
      const shiftNs = ((drag.x - x) / timeWidth()) * (drag.to - drag.from);
      view.setWindow(drag.from + shiftNs, drag.to + shiftNs);
      return;
    }
    view.set({ cursor: x < left() ? null : timeAt(x), hovered: hit(x, y) });
  });
  canvas.addEventListener('pointerup', (event) => {
    const { x, y } = positionOf(event);
    if (drag !== null && !drag.moved) click(x, y);
    drag = null;
  });
  canvas.addEventListener('pointercancel', () => {
    drag = null;
  });
  canvas.addEventListener('pointerleave', () => view.set({ cursor: null, hovered: null }));
  canvas.addEventListener('dblclick', (event) => view.zoom(0.4, timeAt(positionOf(event).x)));
  // The wheel alone scrolls the page. With Ctrl, Meta or Alt it zooms; sideways or with Shift it pans.
  canvas.addEventListener(
    'wheel',
    (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) {
        event.preventDefault();
        view.zoom(1.0015 ** event.deltaY, timeAt(positionOf(event).x));
      } else if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
        event.preventDefault();
        view.pan((event.deltaX === 0 ? event.deltaY : event.deltaX) / timeWidth());
      }
    },
    { passive: false },
  );
}
