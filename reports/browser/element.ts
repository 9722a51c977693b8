/** Creates DOM elements. Recorded text reaches the page only as text nodes and attributes, never as markup. */

import { escapeInvisible } from '../../runtime/escape-invisible.ts';

export function createElement<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: { readonly [name: string]: string } = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[K] {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children.map((child) => (typeof child === 'string' ? escapeInvisible(child) : child)));
  return created;
}

/** Returns the container with this id; throws if it is missing. */
export function requireElement(id: string): HTMLElement {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`the page has no element ${id}`);
  return found;
}
