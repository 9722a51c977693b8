/** Uploads a file as the request body, then opens the resulting job's page. */

/** The first bytes of a bundle (an exported trial). Any other file is uploaded as a history. */
const BUNDLE_MAGIC = 'ordeal-bundle ';

export function enableUpload(): void {
  const form = document.getElementById('upload');
  if (!(form instanceof HTMLFormElement)) return;
  const statusElement = document.getElementById('upload-said');
  const showStatus = (text: string): void => {
    if (statusElement !== null) statusElement.textContent = text;
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const fields = new FormData(form);
    const file = fields.get('file');
    if (!(file instanceof File)) return;
    const bytesMax = Number(form.dataset.max);
    if (file.size > bytesMax)
      showStatus(`The file has ${file.size} bytes; the limit is ${bytesMax}. Compress it with gzip, or shorten it.`);
    else void uploadFile(form, file, fields, showStatus);
  });
}

async function uploadFile(
  form: HTMLFormElement,
  file: File,
  fields: FormData,
  showStatus: (text: string) => void,
): Promise<void> {
  const name = file.name.replace(/[/\\\p{Cc}]/gu, '_').slice(0, 120) || 'uploaded';
  const head = await file.slice(0, BUNDLE_MAGIC.length).text();
  const query = new URLSearchParams({ name });
  if (head !== BUNDLE_MAGIC)
    for (const field of ['model', 'format', 'initial', 'nilReads', 'tuples', 'columns']) {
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
  request.addEventListener('load', () => {
    const body: { readonly job?: unknown; readonly detail?: unknown } = request.response ?? {};
    if (request.status === 202) location.assign(`/queue/${Number(body.job)}?follow`);
    else showStatus(`Upload rejected: ${String(body.detail ?? request.status)}`);
  });
  request.addEventListener('error', () => showStatus('The connection was lost: try again.'));
  request.open('POST', `/api/v1/${head === BUNDLE_MAGIC ? 'bundles' : 'checks'}?${query}`);
  request.setRequestHeader('Content-Type', 'application/octet-stream');
  request.responseType = 'json';
  request.send(file);
}
