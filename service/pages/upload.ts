/** The upload form for histories and bundles. The browser script sends the raw file, because a plain form can't stream it. */

import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { INITIAL_CHARS_MAX } from '../api/uploads.ts';
import type { Page } from './layout.ts';

type Choice = readonly [value: string, words: string];

const RECOGNISED: Choice = ['auto', 'auto-detect'];

export function uploadPage(bytesMax: number): Page {
  const named = (all: readonly { readonly name: string; readonly summary: string }[]): Choice[] => [
    RECOGNISED,
    ...all.map(({ name, summary }): Choice => [name, `${name}: ${summary}`]),
  ];
  const body = html`<h1>Check a history</h1>
<p>Submit a history from Jepsen, Knossos, Porcupine or your own tests to get a verdict and a report. You can also import an Ordeal bundle. The file can be up to ${Math.floor(bytesMax / 2 ** 20)} MiB, and may be gzipped.</p>
<form class="fields js-only" id="upload" data-max="${bytesMax}">
<label>File<input type="file" name="file" required></label>
<div class="grid halves">
${setting('model', 'model', [['', 'default'], ...named(OFFERED_MODELS)], 'Defines which results are correct. By default, it comes from ordeal.yaml, or else is detected from the operation names.')}
${setting('format', 'format', named(FORMATS), 'Detected from the start of the file.')}
<div><label>initial value<input type="text" name="initial" maxlength="${INITIAL_CHARS_MAX}" placeholder="model default" autocomplete="off" spellcheck="false" aria-describedby="about-initial"></label><p class="about" id="about-initial">Enter the starting value of a register, key or counter as JSON, such as <code>0</code> or <code>"text"</code>. For a semaphore, enter the number of permits.</p></div>
${setting(
  'nilReads',
  'a read that returned nil',
  [
    ['auto', 'auto-detect'],
    ['value', 'found nothing'],
    ['any', 'has an unknown result'],
  ],
  html`<code>nil</code> is <code>null</code> in JSON. In most tests it means that the read found nothing, which is a violation after a write. In Knossos’ models it means that the result is unknown.`,
)}
${setting(
  'tuples',
  'values are [key value] tuples',
  [RECOGNISED, ['yes', 'yes: judge each key separately'], ['no', 'no: even if they look like it']],
  html`Jepsen’s independent tests write the key in front of each value: <code>[:x 1]</code> is the value 1 of <code>:x</code>. Choose “no” if your values are themselves two-element lists.`,
)}
<div><label>column names<input type="text" name="columns" maxlength="${INITIAL_CHARS_MAX}" placeholder="auto-detect" autocomplete="off" spellcheck="false" aria-describedby="about-columns"></label><p class="about" id="about-columns">If your table or JSON uses other field names, map them like this: <code>process=who,f=verb,key=item</code>.</p></div>
</div>
<p><button type="submit" class="primary">Upload</button> <progress max="1" value="0" hidden aria-label="Uploaded"></progress></p>
<p role="status" id="upload-said"></p>
</form>
<section><h2>From the command line</h2><pre class="log" tabindex="0">curl --data-binary @history.edn -H 'Content-Type: application/octet-stream' \\
  'http://THIS-SERVICE/api/v1/checks?name=history.edn'</pre><p>This returns a job; <code>GET /api/v1/queue/JOB?wait=30</code> waits for it and names the resulting trial. You can pass the form’s options as URL parameters: <code>&model=</code>, <code>&format=</code>, <code>&initial=3</code>, <code>&nilReads=value</code> or <code>any</code>, <code>&tuples=yes</code> or <code>no</code>, and <code>&columns=process=who,f=verb</code>. <code>&workload=</code> and <code>&expect=</code> work as in <code>ordeal check</code>.</p></section>`;
  return { title: 'Check a history', under: '/upload', body };
}

/** A select box with help text. The first choice is the default. */
function setting(name: string, label: string, choices: readonly Choice[], help: string | Markup): Markup {
  return html`<div><label>${label}<select name="${name}" aria-describedby="about-${name}">${choices.map(([value, words]) => html`<option value="${value}">${words}</option>`)}</select></label><p class="about" id="about-${name}">${help}</p></div>`;
}
