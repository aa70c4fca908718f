import { h } from '../view/elements.js';

const KEPT_MS = 60_000;

/** Has the browser save what stands at an address of this site. */
export function saveFrom(address: string, name: string): void {
  const anchor = h('a', { href: address, download: name });
  document.body.append(anchor);
  anchor.click();
  anchor.remove();
}

export function save(content: Blob, name: string): void {
  const address = URL.createObjectURL(content);
  saveFrom(address, name);
  setTimeout(() => URL.revokeObjectURL(address), KEPT_MS);
}
