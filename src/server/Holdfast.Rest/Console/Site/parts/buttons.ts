import { h, type Child } from '../view/elements.js';
import { icon, type IconName } from '../view/icons.js';
import { copy } from './toasts.js';

export interface ButtonOptions {
  readonly kind?: string;
  readonly mark?: IconName;
  readonly onclick?: (event: MouseEvent) => void;
  readonly [attribute: string]: unknown;
}

export const button = (label: Child, { kind, mark, ...more }: ButtonOptions = {}): HTMLElement =>
  h('button.btn', { type: 'button', class: kind, ...more }, mark && icon(mark), label);

/** Looks like a button and leads somewhere. */
export const go = (label: Child, href: string, { kind, mark, ...more }: ButtonOptions = {}): HTMLElement =>
  h('a.btn', { href, class: kind, ...more }, mark && icon(mark), label);

export const square = (label: string, mark: IconName, { kind = 'quiet', ...more }: ButtonOptions = {}): HTMLElement =>
  h('button.btn.square', { type: 'button', 'aria-label': label, title: label, class: kind, ...more }, icon(mark));

/** One of a few: which one is pressed. */
export const choice = <T extends string | number>(label: string, options: readonly (readonly [T, string])[], chosen: T, choose: (one: T) => void): HTMLElement =>
  h('div.segs', { role: 'group', 'aria-label': label },
    options.map(([id, text]) => h('button', { type: 'button', 'aria-pressed': String(id === chosen), onclick: () => choose(id) }, text)));

/** What to type in a terminal. */
export const command = (text: string): HTMLElement =>
  h('span.cmd', h('code', { tabindex: 0 }, text), square('Copy the command', 'copy', { kind: 'quiet small', onclick: () => void copy(text, 'Command') }));

export type MenuItem = readonly [title: string, text: string, run: () => void];

/** A menu that says what each entry does, before it is chosen. `id` tells it from the others on the page. */
export function menu(label: Child, id: string, items: readonly MenuItem[]): Child {
  const place = (event: MouseEvent): void => {
    const pop = document.getElementById(id);
    const at = (event.currentTarget as Element).getBoundingClientRect();
    pop?.style.setProperty('top', `${Math.max(0, Math.min(at.bottom + 4, innerHeight - 70 * items.length))}px`);
    pop?.style.setProperty('left', `${Math.max(16, at.right - 336)}px`);
  };
  return [
    h('button.btn.small', { type: 'button', popovertarget: id, onclick: place }, label, icon('down')),
    h('div.pop', { id, popover: 'auto' }, items.map(([title, text, run]) =>
      h('button', { type: 'button', popovertarget: id, popovertargetaction: 'hide', onclick: run }, h('b', title), h('span', text)))),
  ];
}
