/**
 * The upload form for histories and bundles. The browser script sends the raw file, because a plain form can't stream
 * it.
 */

import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import { type Content, html, type Markup } from '../../reports/escape.ts';
import { renderSection } from '../../reports/parts.ts';
import { INITIAL_CHARS_MAX } from '../api/uploads.ts';
import { UPLOAD_LABELS, type UploadField } from '../upload-fields.ts';
import type { Page } from './layout.ts';

interface Choice {
  readonly value: string;
  readonly text: string;
}

const AUTO_DETECT: Choice = { value: 'auto', text: 'auto-detect' };

const CURL_INSTRUCTIONS = html`<pre class="log" tabindex="0">curl --data-binary @history.edn -H 'Content-Type: application/octet-stream' \\
  'http://THIS-SERVICE/api/v1/checks?name=history.edn'</pre>
<p>This returns a job; <code>GET /api/v1/queue/JOB?wait=30</code> waits for it and names the resulting trial.
You can pass the form’s options as URL parameters: <code>&model=</code>, <code>&format=</code>, <code>&initial=3</code>,
<code>&nilReads=value</code> or <code>any</code>, <code>&tuples=yes</code> or <code>no</code>, and <code>&columns=process=who,f=verb</code>.
<code>&workload=</code> and <code>&expect=</code> work as in <code>ordeal check</code>.</p>`;

export function renderUploadPage(bytesMax: number): Page {
  const body = html`<h1>Check a history</h1>
<p>Submit a history from Jepsen, Knossos, Porcupine or your own tests to get a verdict and a report. You can also import an Ordeal bundle.
The file can be up to ${Math.floor(bytesMax / 2 ** 20)} MiB, and may be gzipped.</p>
<form class="fields js-only" id="upload" data-max="${bytesMax}">
<label>File<input type="file" name="file" required></label>
<div class="grid halves">${renderSettings()}</div>
<p><button type="submit" class="primary">Upload</button> <progress max="1" value="0" hidden aria-label="Uploaded"></progress></p>
<p role="status" id="upload-said"></p>
<p class="error" role="alert" id="upload-mistake"></p>
</form>
${renderSection('From the command line', CURL_INSTRUCTIONS)}`;
  return { title: 'Check a history', navigationPath: '/upload', body };
}

function renderSettings(): Markup[] {
  const toChoices = (all: readonly { readonly name: string; readonly summary: string }[]): Choice[] => [
    AUTO_DETECT,
    ...all.map(({ name, summary }): Choice => ({ value: name, text: `${name}: ${summary}` })),
  ];
  return [
    renderSelectField(
      'model',
      [{ value: '', text: 'default' }, ...toChoices(OFFERED_MODELS)],
      'Defines which results are correct. By default, it comes from ordeal.yaml, or else is detected from the operation names.',
    ),
    renderSelectField('format', toChoices(FORMATS), 'Detected from the start of the file.'),
    renderTextField(
      'initial',
      'model default',
      html`Enter the starting value of a register, key or counter as JSON, such as <code>0</code> or <code>"text"</code>.
For a semaphore, enter the number of permits.`,
    ),
    renderSelectField(
      'nilReads',
      [AUTO_DETECT, { value: 'value', text: 'found nothing' }, { value: 'any', text: 'has an unknown result' }],
      html`<code>nil</code> is <code>null</code> in JSON. In most tests it means that the read found nothing, which is a violation after a write.
In Knossos’ models it means that the result is unknown.`,
    ),
    renderSelectField(
      'tuples',
      [
        AUTO_DETECT,
        { value: 'yes', text: 'yes: judge each key separately' },
        { value: 'no', text: 'no: even if they look like it' },
      ],
      html`Jepsen’s independent tests write the key in front of each value: <code>[:x 1]</code> is the value 1 of <code>:x</code>.
Choose “no” if your values are themselves two-element lists.`,
    ),
    renderTextField(
      'columns',
      'auto-detect',
      html`If your table or JSON uses other field names, map them like this: <code>process=who,f=verb,key=item</code>.`,
    ),
  ];
}

/** A select box with help text. The first choice is the default. */
function renderSelectField(name: UploadField, choices: readonly Choice[], help: Content): Markup {
  const options = choices.map(({ value, text }) => html`<option value="${value}">${text}</option>`);
  return renderFieldWithHelp(
    name,
    html`<select name="${name}" aria-describedby="about-${name}">${options}</select>`,
    help,
  );
}

function renderTextField(name: UploadField, placeholder: string, help: Content): Markup {
  const input = html`<input type="text" name="${name}" maxlength="${INITIAL_CHARS_MAX}" placeholder="${placeholder}"
autocomplete="off" spellcheck="false" aria-describedby="about-${name}">`;
  return renderFieldWithHelp(name, input, help);
}

function renderFieldWithHelp(name: UploadField, field: Markup, help: Content): Markup {
  return html`<div><label>${UPLOAD_LABELS[name]}${field}</label><p class="about" id="about-${name}">${help}</p></div>`;
}
