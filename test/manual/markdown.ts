/** Reads the links and anchors of a Markdown page. */

import { posix } from 'node:path';

export const withoutBlocks = (text: string): string => text.replaceAll(/^ *```.*?^ *```$/gms, '');

/** The anchors that GitHub gives to a page's headings. A repeated heading gets a number. */
export function anchorsOf(text: string): string[] {
  const names = [...withoutBlocks(text).matchAll(/^#{1,6} +(.+)$/gm)].map(([, heading = '']) =>
    heading
      .replaceAll(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return names.map((name, at) => {
    const earlier = names.slice(0, at).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name}-${earlier}`;
  });
}

/** A page's links and pictures, as paths from the package's root. Those with a scheme, such as https, are left out. */
export function linksOf(page: string, text: string): { readonly path: string; readonly anchor: string | undefined }[] {
  const prose = withoutBlocks(text).replaceAll(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/(?:\]\(|^\[[^\]]+\]: +|\b(?:href|src)=")([^\s)"]+)/gm)].flatMap(([, target = '']) => {
    if (/^[a-z]+:/.test(target)) return [];
    const [path = '', anchor] = decodeURI(target).split('#');
    return { path: path === '' ? page : posix.join(posix.dirname(page), path).replace(/\/$/, ''), anchor };
  });
}
