/**
 * The /start page: the form that starts a trial, and the conversion of its fields into a spec (the trial's settings).
 */

import { z } from 'zod';
import { html, type Markup } from '../../reports/escape.ts';
import { renderSection } from '../../reports/parts.ts';
import { listTrialChoices } from '../../trial/spec/choices.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { listOptionChoices, type OptionChoice } from '../../trial/spec/option-choices.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { listOffers, type SystemOffer } from '../offers.ts';
import { createValidationProblem, Problem } from '../problem.ts';
import type { Page } from './layout.ts';

const DEFAULT_SEED = 0;
/** Marks the form fields that set an option of the system, as `--set` does. */
const OPTION_PREFIX = 'set.';

/** Systems are links and each has its own form, so the system that is shown is always the one that starts. */
export function renderStartPage(
  selectedSystem: unknown,
  configured: readonly SystemOffer[] = [],
  definitions = BUILT_IN_DEFINITIONS,
): Page {
  const offers = listOffers(configured, definitions);
  const offer = selectedSystem === undefined ? offers[0] : offers.find(({ system }) => system === selectedSystem);
  if (offer === undefined)
    throw new Problem(
      404,
      'no-such-system',
      'this service has no such system: name it in the configuration, or with `ordeal serve --allow`',
    );
  const links = offers.map(
    ({ system }) =>
      html`<a href="/start?system=${encodeURIComponent(system)}"${system === offer.system ? html` aria-current="true"` : null}>${system}</a>`,
  );
  const body = html`<h1>Start a trial</h1>
<nav class="systems" aria-label="System">${links}</nav>
${renderTrialForm({ ...offer, definitions })}
${renderSection('A whole spec', renderJsonSpecForm(offer))}`;
  return { title: 'Start a trial', navigationPath: '/start', body };
}

function renderJsonSpecForm({ system }: SystemOffer): Markup {
  return html`<form class="fields" method="post" action="/start/spec">
<label>Spec as JSON; every field is optional<textarea name="spec" rows="8" spellcheck="false">${JSON.stringify({ system })}</textarea></label>
<p><button type="submit">Start this spec</button></p></form>`;
}

function renderTrialForm(offer: SystemOffer): Markup {
  const { system } = offer;
  const { worlds, faults, bugs, ...choices } = listTrialChoices(system, offer.definitions);
  const workloads = choices.workloads.map(({ name }) => name);
  const defaults = parseSpec({ seed: DEFAULT_SEED, workload: workloads[0], ...offer });
  const { options = {} } = defaults;
  // A ticked fault is requested by name, so the form also offers those that `--faults all` leaves out.
  const possibleFaults = new Set(
    worlds.flatMap((world) =>
      listPossibleFaults(
        { ...defaults, world },
        faults.map(({ name }) => name),
      ),
    ),
  );
  // A request may not name a cluster's address.
  const settable = listOptionChoices(offer).filter(({ name }) => name !== 'url');
  const optionFields = settable.map((option) => renderOptionField(option, String(options[option.name] ?? '')));
  const bugChoices = bugs.map(({ name }) => html`<option>${name}</option>`);
  const faultFields = faults
    .filter(({ name }) => possibleFaults.has(name))
    .map(({ name, summary }) =>
      renderCheckbox('faults', name, defaults.faults.includes(name), html`<b>${name}</b>: ${summary}`),
    );
  const failFast = renderCheckbox(
    'failFast',
    'on',
    false,
    html`<b>fail fast</b>: end a trial on processes at its first violation`,
  );
  return html`<form class="fields" method="post" action="/start">
<input type="hidden" name="system" value="${system}">
<div class="grid">
${renderSelect('world', 'world', worlds, defaults.world)}
${renderSelect('workload', 'workload', workloads, defaults.workload)}
${renderNumberField('nodes', 'nodes', defaults.nodes, 1, 9)}
${renderNumberField('seconds', 'seconds (empty: as needed)', '', 1, 3600)}
${renderNumberField('clients', 'clients', defaults.clients, 1, 1000)}
${renderNumberField('rate', 'operations/s (empty: usual; 0: no limit)', '', 0, 1_000_000)}
${renderNumberField('seed', 'seed (empty: random)', '', 0, Number.MAX_SAFE_INTEGER)}
${bugs.length === 0 ? null : html`<label>planted bug<select name="bug"><option value="">none</option>${bugChoices}</select></label>`}
</div>
${settable.length === 0 ? null : html`<fieldset><legend>Options of ${system}</legend><div class="grid">${optionFields}</div></fieldset>`}
<fieldset><legend>Faults</legend>${faultFields}</fieldset>
${worlds.includes('processes') ? failFast : null}
<p><button type="submit" class="primary">Start</button></p>
</form>`;
}

function renderCheckbox(name: string, value: string, isTicked: boolean, label: Markup): Markup {
  const box = html`<input type="checkbox" name="${name}" value="${value}"${isTicked ? html` checked` : null}>`;
  return html`<label class="check">${box}<span>${label}</span></label>`;
}

function renderNumberField(name: string, label: string, value: number | '', min: number, max: number): Markup {
  return html`<label>${label}<input type="number" name="${name}" value="${value}" min="${min}" max="${max}"></label>`;
}

function renderSelect(name: string, label: string, values: readonly string[], selected: string): Markup {
  const options = values.map((value) => html`<option${value === selected ? html` selected` : null}>${value}</option>`);
  return html`<label>${label}<select name="${name}">${options}</select></label>`;
}

function renderOptionField({ name, values, isText }: OptionChoice, value: string): Markup {
  if (values !== null) return renderSelect(`${OPTION_PREFIX}${name}`, name, values, value);
  return html`<label>${name}<input ${isText ? html`type="text"` : html`type="number" step="any" required`} name="${OPTION_PREFIX}${name}" value="${value}"></label>`;
}

const integerSchema = z.coerce.number().int();
const emptySchema = z.literal('').transform(() => undefined);
const formSchema = z.strictObject({
  system: z.string().optional(),
  world: z.string(),
  workload: z.string(),
  nodes: integerSchema,
  seconds: z.union([emptySchema, z.coerce.number().min(0.1).max(3600)]),
  clients: integerSchema,
  rate: z.union([emptySchema, integerSchema]),
  seed: z.union([emptySchema, integerSchema]),
  bug: z.string().default(''),
  failFast: z.literal('on').optional(),
  faults: z.union([z.string().transform((name) => [name]), z.array(z.string())]).default([]),
});

/** Builds a spec from the form's fields. Throws Problem 400. */
export function parseTrialForm(fields: unknown): object {
  const entries = Object.entries(fields ?? {});
  const options = entries.flatMap(([name, value]) =>
    name.startsWith(OPTION_PREFIX) ? [[name.slice(OPTION_PREFIX.length), value]] : [],
  );
  const parsed = formSchema.safeParse(Object.fromEntries(entries.filter(([name]) => !name.startsWith(OPTION_PREFIX))));
  if (!parsed.success) throw createValidationProblem('form', parsed.error);
  const { seconds, rate, seed, bug, failFast: _notInSpec, ...specFields } = parsed.data;
  return {
    ...specFields,
    ...(rate !== undefined && { ratePerSecond: rate }),
    bugs: bug === '' ? [] : [bug],
    ...(options.length > 0 && { options: Object.fromEntries(options) }),
    ...(seconds !== undefined && { timeMs: Math.round(seconds * 1000) }),
    ...(seed !== undefined && { seed }),
  };
}

/** Parses the spec in the form's text area. Throws Problem 400. */
export function parseJsonSpecForm(fields: unknown): unknown {
  const parsed = z.strictObject({ spec: z.string() }).safeParse(fields ?? {});
  if (!parsed.success) throw createValidationProblem('form', parsed.error);
  try {
    return JSON.parse(parsed.data.spec) as unknown;
  } catch (error) {
    throw new Problem(400, 'no-json', `the spec is not JSON: ${error instanceof Error ? error.message : ''}`);
  }
}
