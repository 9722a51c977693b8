/** Uploads a file and waits for its job. It then opens the trial, or shows the mistake in the form. */

import { findAdvisedField, replaceFlags, UPLOAD_LABELS, type UploadField } from '../upload-fields.ts';
import { lockForm, unlockForm } from './submit-once.ts';

/** The first bytes of a bundle (an exported trial). Any other file is uploaded as a history. */
const BUNDLE_MAGIC = 'ordeal-bundle ';

interface Job {
  readonly job: number;
  readonly trial: string | null;
  readonly error: string | null;
  readonly endedAt: string | null;
}

interface Problem {
  readonly detail?: string;
  readonly errors?: readonly { readonly path: string; readonly message: string }[];
}

interface Mistake {
  readonly field?: UploadField | 'file';
  readonly message: string;
}

export function enableUpload(): void {
  const form = document.getElementById('upload');
  if (!(form instanceof HTMLFormElement)) return;
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    if (!lockForm(form)) return;
    showMistake(form, null);
    const result = await sendFile(form).catch((): Mistake => ({ message: 'The file could not be sent: try again.' }));
    const mistake = 'job' in result ? await followJob(result) : result;
    if (mistake === null) return;
    showMistake(form, mistake);
    unlockForm(form);
  });
}

function showStatus(...content: (Node | string)[]): void {
  document.getElementById('upload-said')?.replaceChildren(...content);
}

function showMistake(form: HTMLFormElement, mistake: Mistake | null): void {
  showStatus();
  form.querySelector('progress')?.toggleAttribute('hidden', true);
  document.getElementById('upload-mistake')?.replaceChildren(mistake?.message ?? '');
  for (const field of form.querySelectorAll<HTMLInputElement>('[name]'))
    field.ariaInvalid = field.name === mistake?.field ? 'true' : null;
}

/** Rejects if the file can't be read, or the connection is lost. */
async function sendFile(form: HTMLFormElement): Promise<Job | Mistake> {
  const fields = new FormData(form);
  const file = fields.get('file') as File;
  if (file.size === 0) return { field: 'file', message: `${file.name} is empty. Choose another file.` };
  const bytesMax = Number(form.dataset.max);
  if (file.size > bytesMax) {
    const message = `The file has ${file.size} bytes; the limit is ${bytesMax}. Compress it with gzip, or shorten it.`;
    return { field: 'file', message };
  }
  const name = file.name.replace(/[/\\\p{Cc}]/gu, '_').slice(0, 120) || 'uploaded';
  const isBundle = (await file.slice(0, BUNDLE_MAGIC.length).text()) === BUNDLE_MAGIC;
  const query = new URLSearchParams({ name });
  for (const field of isBundle ? [] : Object.keys(UPLOAD_LABELS)) {
    const value = String(fields.get(field)).trim();
    if (value !== '') query.set(field, value);
  }
  const progress = form.querySelector('progress');
  if (progress !== null) progress.hidden = false;
  showStatus('Sending …');
  // XMLHttpRequest reports upload progress; fetch does not.
  const request = new XMLHttpRequest();
  request.upload.addEventListener('progress', ({ loaded, total }) => {
    if (progress !== null && total > 0) progress.value = loaded / total;
  });
  request.open('POST', `/api/v1/${isBundle ? 'bundles' : 'checks'}?${query}`);
  request.setRequestHeader('Content-Type', 'application/octet-stream');
  request.responseType = 'json';
  await new Promise((onload, onerror) => Object.assign(request, { onload, onerror }).send(file));
  return request.status === 202 ? (request.response as Job) : describeRefusal(request.status, request.response ?? {});
}

function describeRefusal(status: number, { detail, errors: [error] = [] }: Problem): Mistake {
  if (status === 401) return { message: 'You are logged out. Reload this page to log in.' };
  const field = error?.path.replace('query.', '') as UploadField;
  if (error !== undefined && field in UPLOAD_LABELS)
    return { field, message: `Correct “${UPLOAD_LABELS[field]}”: ${replaceFlags(error.message)}` };
  return { message: `The upload was refused: ${detail ?? `status ${status}`}` };
}

/** Returns the reason if the file could not be judged. Otherwise leaves this page. */
async function followJob(queued: Job): Promise<Mistake | null> {
  const href = `/queue/${queued.job}?follow`;
  showStatus(
    'Checking the file in ',
    Object.assign(document.createElement('a'), { href, text: `job ${queued.job}` }),
    ' …',
  );
  let job: Job | null = queued;
  // After a failed request, the job's own page takes over.
  while (job?.endedAt === null)
    job = await fetch(`/api/v1/queue/${queued.job}?wait=30`)
      .then((response) => (response.ok ? (response.json() as Promise<Job>) : null))
      .catch(() => null);
  if (job?.trial === null && job.error !== null)
    return { field: findAdvisedField(job.error) ?? 'file', message: replaceFlags(job.error) };
  location.assign(href);
  return null;
}
