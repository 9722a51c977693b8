/**
 * The /start page: the form that starts a trial, and the conversion of its fields into a spec (the trial's settings).
 */

import { z } from 'zod';
import { html, type Markup } from '../../reports/escape.ts';
import { renderSection } from '../../reports/parts.ts';
import { capitalize } from '../../reports/wording.ts';
import { formatCount } from '../../runtime/text.ts';
import { listTrialChoices } from '../../trial/spec/choices.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { listOptionChoices, type OptionChoice } from '../../trial/spec/option-choices.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { formatOfferLabel, listOffers, type SystemOffer } from '../offers.ts';
import { Problem } from '../problem.ts';
import type { Page } from './layout.ts';
import { type Mistake, renderFieldName, renderMistakes } from './mistakes.ts';

const DEFAULT_SEED = 0;
/** Marks the form fields that set an option of the system, as `--set` does. */
const OPTION_PREFIX = 'set.';

/** A field with a placeholder may be empty. */
const NUMBER_FIELDS = {
  nodes: { label: 'nodes', min: 1, max: 9, step: 1, placeholder: '' },
  seconds: { label: 'seconds', min: 0.1, max: 3600, step: 'any', placeholder: 'as needed' },
  clients: { label: 'clients', min: 1, max: 1000, step: 1, placeholder: '' },
  rate: { label: 'operations/s (0: no limit)', min: 0, max: 1_000_000, step: 1, placeholder: 'usual' },
  seed: { label: 'seed', min: 0, max: Number.MAX_SAFE_INTEGER, step: 1, placeholder: 'random' },
} as const;
type NumberField = keyof typeof NUMBER_FIELDS;

type FormFields = { readonly [name: string]: string | readonly string[] | undefined };

/** What a form shows. */
interface Form {
  readonly fields: FormFields;
  readonly mistakes: readonly Mistake[];
}

/** Systems are links and each has its own form, so the system that is shown is always the one that starts. */
export function renderStartPage(
  selectedSystem: unknown,
  configured: readonly SystemOffer[] = [],
  definitions = BUILT_IN_DEFINITIONS,
  refused?: { readonly fields: FormFields; readonly problem: Problem },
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
      html`<a href="/start?system=${encodeURIComponent(system)}"${system === offer.system ? html` aria-current="true"` : null}>${formatOfferLabel(system, definitions)}</a>`,
  );
  const sent = refused && { fields: refused.fields, mistakes: listMistakes(refused.problem) };
  const isSpecSent = sent?.fields.spec !== undefined;
  const body = html`<h1>Start a trial</h1>
<nav class="systems" aria-label="System">${links}</nav>
${renderTrialForm({ ...offer, definitions }, isSpecSent ? undefined : sent)}
${renderSection('A whole spec', renderJsonSpecForm(offer, isSpecSent ? sent : undefined))}`;
  return { title: 'Start a trial', navigationPath: '/start', body, status: refused?.problem.status };
}

function listMistakes({ code, errors = [], message }: Problem): Mistake[] {
  if (code === 'invalid-form') return errors.map(({ path, message }) => ({ field: path, message }));
  return [{ field: code === 'spec-refused' ? 'spec' : null, message: `${capitalize(message)}.` }];
}

function renderJsonSpecForm({ system }: SystemOffer, sent?: Form): Markup {
  const { fields, mistakes } = sent ?? { fields: { spec: JSON.stringify({ system }) }, mistakes: [] };
  // Browsers send line breaks as CRLF, and `html` would show each CR as an escape.
  const text = String(fields.spec).replaceAll('\r\n', '\n');
  return html`<form class="fields" method="post" action="/start/spec">${renderMistakes(mistakes)}
<input type="hidden" name="system" value="${system}">
<label>Spec as JSON; every field is optional<textarea ${renderFieldName('spec', mistakes)} rows="8" spellcheck="false">${text}</textarea></label>
<p><button type="submit">Start this spec</button></p></form>`;
}

function renderTrialForm(offer: SystemOffer, sent?: Form): Markup {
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
  const { world, workload, nodes, clients } = defaults;
  const defaultFields = {
    ...{ world, workload, nodes: String(nodes), clients: String(clients), faults: defaults.faults },
    ...Object.fromEntries(settable.map(({ name }) => [`${OPTION_PREFIX}${name}`, String(options[name] ?? '')])),
  };
  const form = sent ?? { fields: defaultFields, mistakes: [] };
  const optionFields = settable.map((option) => renderOptionField(form, option));
  const faultFields = faults
    .filter(({ name }) => possibleFaults.has(name))
    .map(({ name, summary }) => renderCheckbox(form, 'faults', name, html`<b>${name}</b>: ${summary}`));
  const failFast = renderCheckbox(
    form,
    'failFast',
    'on',
    html`<b>fail fast</b>: end a trial on processes at its first violation`,
  );
  return html`<form class="fields" method="post" action="/start">${renderMistakes(form.mistakes)}
<input type="hidden" name="system" value="${system}">
<div class="grid">
${renderSelect(form, 'world', 'world', worlds)}
${renderSelect(form, 'workload', 'workload', workloads)}
${Object.keys(NUMBER_FIELDS).map((name) => renderNumberField(form, name as NumberField))}
${
  bugs.length === 0
    ? null
    : renderSelect(
        form,
        'bug',
        'planted bug',
        bugs.map(({ name }) => name),
        html`<option value="">none</option>`,
      )
}
</div>
${settable.length === 0 ? null : html`<fieldset><legend>Options</legend><div class="grid">${optionFields}</div></fieldset>`}
<fieldset><legend>Faults</legend>${faultFields}</fieldset>
${worlds.includes('processes') ? failFast : null}
<p><button type="submit" class="primary">Start</button></p>
</form>`;
}

function renderCheckbox({ fields }: Form, name: string, value: string, label: Markup): Markup {
  const isTicked = [fields[name]].flat().includes(value);
  const box = html`<input type="checkbox" name="${name}" value="${value}"${isTicked ? html` checked` : null}>`;
  return html`<label class="check">${box}<span>${label}</span></label>`;
}

function renderInput({ fields, mistakes }: Form, name: string, label: string, attributes: Markup): Markup {
  return html`<label>${label}<input ${renderFieldName(name, mistakes)} value="${fields[name] ?? ''}" ${attributes}></label>`;
}

function renderNumberField(form: Form, name: NumberField): Markup {
  const { label, min, max, step, placeholder } = NUMBER_FIELDS[name];
  return renderInput(
    form,
    name,
    label,
    html`type="number" min="${min}" max="${max}" step="${step}" placeholder="${placeholder}"`,
  );
}

function renderSelect(
  { fields, mistakes }: Form,
  name: string,
  label: string,
  values: readonly string[],
  emptyOption: Markup | null = null,
): Markup {
  const options = values.map(
    (value) => html`<option${value === fields[name] ? html` selected` : null}>${value}</option>`,
  );
  return html`<label>${label}<select ${renderFieldName(name, mistakes)}>${emptyOption}${options}</select></label>`;
}

function renderOptionField(form: Form, { name, values, isText }: OptionChoice): Markup {
  const field = `${OPTION_PREFIX}${name}`;
  if (values !== null) return renderSelect(form, field, name, values);
  return renderInput(form, field, name, isText ? html`type="text"` : html`type="number" step="any" required`);
}

function buildNumberSchema(name: NumberField) {
  const { label, min, max, step, placeholder } = NUMBER_FIELDS[name];
  const range = `${step === 1 ? 'whole ' : ''}number from ${min} to ${formatCount(max)}`;
  const isValid = (value: number | undefined): boolean =>
    value === undefined ? placeholder !== '' : value >= min && value <= max && (step !== 1 || Number.isInteger(value));
  return z
    .string()
    .transform((text) => (text.trim() === '' ? undefined : Number(text)))
    .refine(isValid, `Enter a ${range} in “${label}”.`);
}

const formSchema = z.object({
  system: z.string().optional(),
  world: z.string(),
  workload: z.string(),
  nodes: buildNumberSchema('nodes'),
  seconds: buildNumberSchema('seconds'),
  clients: buildNumberSchema('clients'),
  rate: buildNumberSchema('rate'),
  seed: buildNumberSchema('seed'),
  bug: z.string().default(''),
  faults: z.union([z.string().transform((name) => [name]), z.array(z.string())]).default([]),
});

const createFormProblem = (errors: { path: string; message: string }[]): Problem =>
  new Problem(400, 'invalid-form', 'the form has mistakes', { errors });

/** Builds a spec from the form's fields. Throws Problem 400. */
export function parseTrialForm(fields: FormFields): object {
  const options = Object.entries(fields).flatMap(([name, value]) =>
    name.startsWith(OPTION_PREFIX) ? [[name.slice(OPTION_PREFIX.length), value]] : [],
  );
  const { data, error } = formSchema.safeParse(fields);
  if (error) throw createFormProblem(error.issues.map(({ path, message }) => ({ path: String(path[0]), message })));
  const { seconds, rate, seed, bug, ...specFields } = data;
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
export function parseJsonSpecForm({ spec = '' }: FormFields): unknown {
  try {
    return JSON.parse(String(spec)) as unknown;
  } catch (error) {
    throw createFormProblem([{ path: 'spec', message: `The spec is not JSON: ${(error as Error).message}.` }]);
  }
}
