import { h } from '../view/elements.js';

const SHOWN_MS = 3500;
const SHOWN_WITH_ACT_MS = 12_000;

/** For what went well. Problems stay on the page. */
export function toast(text: string, act?: readonly [label: string, run: () => void]): void {
  const item = h('div.toast', h('span', text), act
    ? h('button.btn.small', { type: 'button', onclick: () => { item.remove(); act[1](); } }, act[0])
    : h('span'));
  document.querySelector('.toasts')?.append(item);
  setTimeout(() => item.remove(), act ? SHOWN_WITH_ACT_MS : SHOWN_MS);
}

/** Copies a text. Browsers offer their clipboard to secure pages alone, so elsewhere it is selected and copied as a person does. */
export async function copy(text: string, what: string): Promise<void> {
  let isCopied = true;
  if (navigator.clipboard) await navigator.clipboard.writeText(text).catch(() => { isCopied = false; });
  else {
    const held = document.activeElement as HTMLElement | null;
    const area = h('textarea.hush', { value: text, readonly: true }) as HTMLTextAreaElement;
    (document.querySelector('dialog[open]') ?? document.body).append(area);
    area.select();
    isCopied = document.execCommand('copy');
    area.remove();
    held?.focus();
  }

  toast(isCopied ? `${what} copied` : `The browser blocked clipboard access. Select the text and copy it manually`);
}
