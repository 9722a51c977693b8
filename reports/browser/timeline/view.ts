/**
 * What the reader of a trial's report is looking at: the time window, selection and focused key. The timeline, table
 * and charts listen to it. It is mirrored in the URL fragment, so that a link restores the view.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { TimelineModel } from '../model.ts';
import { chooseOperationWindow, chooseProofWindow } from '../time-window.ts';

export type Selection =
  | { readonly kind: 'op'; readonly index: number }
  /** `band` picks one period of the fault, by its position in `TimelineModel.bands`. Without it, all are selected. */
  | { readonly kind: 'fault'; readonly index: number; readonly band?: number }
  | { readonly kind: 'node'; readonly node: string; readonly at: number }
  | { readonly kind: 'message'; readonly position: number };

export interface ViewState {
  /** Window in nanoseconds. */
  readonly from: number;
  readonly to: number;
  readonly selected: Selection | null;
  readonly hovered: Selection | null;
  /** Where the pointer is, in nanoseconds; null outside. */
  readonly cursor: number | null;
  /** The key whose operations stand out; null for all. */
  readonly key: string | null;
  /** The position of the anomaly that was shown last. */
  readonly anomaly: number;
  /** Whether to draw the order that the checker found for the key. */
  readonly showsOrder: boolean;
  readonly search: string;
  /** The message type to show; "" shows all types. */
  readonly messageType: string;
  readonly messageNode: string;
}

/** The shortest window, in nanoseconds. It is this small because some records count events instead of time. */
const SPAN_MIN_NS = 10;
const FRAGMENT_DELAY_MS = 200;
/** Changes to these fields update the URL. */
const FRAGMENT_FIELDS: readonly (keyof ViewState)[] = [
  'from',
  'selected',
  'key',
  'showsOrder',
  'search',
  'messageType',
  'messageNode',
];
/** Maximum length of a search taken from the URL. */
const SEARCH_MAX = 200;

export class View {
  readonly #model: TimelineModel;
  readonly #listeners: ((state: ViewState, before: ViewState) => void)[] = [];
  #state: ViewState;
  #fragmentTimer: number | null = null;

  constructor(model: TimelineModel) {
    this.#model = model;
    this.#state = {
      from: 0,
      to: model.end,
      selected: null,
      hovered: null,
      cursor: null,
      key: null,
      anomaly: 0,
      showsOrder: true,
      search: '',
      messageType: '',
      messageNode: '',
      ...this.#buildProofState(0),
    };
  }

  get state(): ViewState {
    return this.#state;
  }

  listen(listener: (state: ViewState, before: ViewState) => void): void {
    this.#listeners.push(listener);
  }

  set(change: Partial<ViewState>): void {
    const before = this.#state;
    this.#state = { ...before, ...change };
    for (const listener of this.#listeners) listener(this.#state, before);
    if (FRAGMENT_FIELDS.some((field) => field in change)) this.#scheduleFragmentUpdate();
  }

  setWindow(from: number, to: number): void {
    this.set(this.#clampWindow(from, to));
  }

  /** Zooms in if `factor` is below 1, and out if it is above. The time `around` keeps its position on screen. */
  zoom(factor: number, around = this.state.cursor ?? (this.state.from + this.state.to) / 2): void {
    const { from, to } = this.state;
    const pivot = around < from || around > to ? (from + to) / 2 : around;
    this.setWindow(pivot - (pivot - from) * factor, pivot + (to - pivot) * factor);
  }

  /** Pans by a fraction of the window's length. */
  pan(fraction: number): void {
    const { from, to } = this.state;
    const shiftNs = (to - from) * fraction;
    this.setWindow(from + shiftNs, to + shiftNs);
  }

  /** Centres the window on from..to, unless that interval is already visible. */
  reveal(from: number, to: number = from): void {
    const state = this.state;
    if (from >= state.from && to <= state.to) return;
    const span = Math.max(state.to - state.from, (to - from) * 1.5);
    const middle = (from + to) / 2;
    this.setWindow(middle - span / 2, middle + span / 2);
  }

  /** Shows an anomaly's whole proof, with its key in focus and its impossible answer selected. */
  showProof(anomaly: number): void {
    this.set(this.#buildProofState(anomaly));
  }

  #buildProofState(position: number): Partial<ViewState> {
    const anomaly = this.#model.page.anomalies[position];
    if (anomaly === undefined) return {};
    const { key, culprit } = anomaly;
    const { from, to } = chooseProofWindow(this.#model, anomaly);
    return {
      ...this.#clampWindow(from, to),
      anomaly: position,
      key: key !== null && this.#model.keys.includes(key) ? key : null,
      selected: culprit === null ? null : { kind: 'op', index: culprit },
    };
  }

  /** Selects an operation, and zooms in until its bar is readable. */
  showOperation(operation: Operation): void {
    this.select({ kind: 'op', index: operation.index });
    const zoomed = chooseOperationWindow(operation, this.state);
    if (zoomed === null) this.reveal(operation.invokedAt, endTimeOf(operation));
    else this.setWindow(zoomed.from, zoomed.to);
  }

  select(selected: Selection | null): void {
    this.set({ selected });
  }

  #clampWindow(from: number, to: number): Pick<ViewState, 'from' | 'to'> {
    const end = this.#model.end;
    const span = Math.min(end, Math.max(SPAN_MIN_NS, to - from));
    const start = Math.min(Math.max(0, from), end - span);
    return { from: start, to: start + span };
  }

  /** Encodes the view as a URL fragment, such as "#t=8.100000,8.600000&op=1734&key=k7". Unset fields are omitted. */
  toFragment(): string {
    const { from, to, selected, key, showsOrder, search, messageType, messageNode } = this.state;
    const decimals = to - from < 1e6 ? 9 : to - from < 1e9 ? 4 : 3;
    const parts = [`t=${(from / 1e9).toFixed(decimals)},${(to / 1e9).toFixed(decimals)}`];
    if (selected?.kind === 'op') parts.push(`op=${selected.index}`);
    if (selected?.kind === 'fault') parts.push(`fault=${selected.index}`);
    if (selected?.kind === 'message') parts.push(`message=${selected.position}`);
    if (selected?.kind === 'node')
      parts.push(`node=${encodeURIComponent(selected.node)}@${(selected.at / 1e9).toFixed(6)}`);
    if (key !== null) parts.push(`key=${encodeURIComponent(key)}`);
    if (!showsOrder) parts.push('order=off');
    if (search !== '') parts.push(`search=${encodeURIComponent(search)}`);
    if (messageType !== '') parts.push(`type=${encodeURIComponent(messageType)}`);
    if (messageNode !== '') parts.push(`with=${encodeURIComponent(messageNode)}`);
    return `#${parts.join('&')}`;
  }

  /**
   * Applies a URL fragment, ignoring invalid fields. A fragment with a time window describes a complete view, so
   * omitted fields are reset. Returns false if it has no fields.
   */
  applyFragment(hash: string): boolean {
    if (!hash.includes('=')) return false;
    const fields = new URLSearchParams(hash.replace(/^#/, ''));
    const [from, to] = (fields.get('t') ?? '').split(',').map((seconds) => Number.parseFloat(seconds) * 1e9);
    const hasWindow = from !== undefined && to !== undefined && from < to;
    const key = fields.get('key');
    const change: { -readonly [field in keyof ViewState]?: ViewState[field] } = {};
    const { keys, messageTypes, nodes } = this.#model;
    if (hasWindow)
      Object.assign(change, this.#clampWindow(from, to), {
        selected: null,
        key: null,
        showsOrder: fields.get('order') !== 'off',
        search: '',
        messageType: '',
        messageNode: '',
      });
    if (key !== null) change.key = keys.includes(key) ? key : null;
    const search = fields.get('search');
    if (search !== null) change.search = search.slice(0, SEARCH_MAX);
    const type = fields.get('type') ?? '';
    if (messageTypes.includes(type)) change.messageType = type;
    const node = fields.get('with') ?? '';
    if (nodes.includes(node)) change.messageNode = node;
    const { selected, at, until } = this.#parseSelection(fields);
    if (selected !== null) change.selected = selected;
    const operation = selected?.kind === 'op' ? this.#model.byIndex.get(selected.index) : undefined;
    // If a link names only an operation, focus its key too, so that the operation is not dimmed.
    if (operation !== undefined && !hasWindow && key === null) change.key = operation.key;
    this.set(change);
    if (hasWindow || selected === null) return true;
    if (operation === undefined) this.reveal(at, until);
    else this.showOperation(operation);
    return true;
  }

  #parseSelection(fields: URLSearchParams): {
    readonly selected: Selection | null;
    readonly at: number;
    readonly until: number;
  } {
    const { bands, byIndex, messages, nodes, end } = this.#model;
    const operation = byIndex.get(parseIntegerField(fields, 'op'));
    if (operation !== undefined)
      return {
        selected: { kind: 'op', index: operation.index },
        at: operation.invokedAt,
        until: endTimeOf(operation),
      };
    const periods = bands.filter(({ index }) => index === parseIntegerField(fields, 'fault'));
    const [first] = periods;
    if (first !== undefined) {
      const until = Math.max(...periods.map(({ endedAt }) => endedAt ?? end));
      return { selected: { kind: 'fault', index: first.index }, at: first.startedAt, until };
    }
    const message = messages[parseIntegerField(fields, 'message')];
    if (message !== undefined)
      return {
        selected: { kind: 'message', position: messages.indexOf(message) },
        at: message.sentAt,
        until: message.sentAt,
      };
    const [node, seconds] = (fields.get('node') ?? '').split('@');
    const at = Number.parseFloat(seconds ?? '') * 1e9;
    if (node !== undefined && nodes.includes(node) && Number.isFinite(at))
      return { selected: { kind: 'node', node, at }, at, until: at };
    return { selected: null, at: 0, until: 0 };
  }

  #scheduleFragmentUpdate(): void {
    if (this.#fragmentTimer !== null) clearTimeout(this.#fragmentTimer);
    this.#fragmentTimer = window.setTimeout(() => {
      this.#fragmentTimer = null;
      history.replaceState(null, '', this.toFragment());
    }, FRAGMENT_DELAY_MS);
  }
}

/** Parses an integer field of the URL. An empty or invalid field is NaN, not zero. */
function parseIntegerField(fields: URLSearchParams, name: string): number {
  const text = fields.get(name) ?? '';
  return /^\d+$/.test(text) ? Number(text) : Number.NaN;
}
