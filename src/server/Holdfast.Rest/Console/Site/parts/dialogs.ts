import { h, type Child } from '../view/elements.js';
import { render } from '../view/render.js';
import { button } from './buttons.js';
import { field } from './fields.js';

export interface Dialog {
  readonly element: HTMLDialogElement;
  close(): void;
}

export interface DialogOptions {
  readonly wide?: boolean;
  /** Runs whichever way it was closed. */
  readonly closed?: () => void;
  /** Runs when Enter is pressed in a field. */
  readonly submit?: () => void;
}

/** A native dialog: Esc closes it, focus stays in it and goes back where it was. `build` gets what closes it. */
export function dialog(title: string, build: (close: () => void) => Child, { wide, closed, submit }: DialogOptions = {}): Dialog {
  const element = h('dialog', { class: wide && 'wide', 'aria-label': title }) as HTMLDialogElement;
  const close = (): void => element.close();
  const onsubmit = (event: Event): void => {
    event.preventDefault();
    submit?.();
  };
  element.append(h('form', { method: 'dialog', onsubmit }, h('h2', title), build(close)));
  element.addEventListener('close', () => {
    element.remove();
    closed?.();
  });
  element.addEventListener('click', (event) => {
    // A click beside it closes it, unless something may have been typed.
    if (event.target === element && !element.querySelector('input, textarea')) close();
  });
  document.body.append(element);
  element.showModal();
  return { element, close };
}

/** What an open dialog is drawn again with, and closed. */
export interface Live {
  draw(): void;
  close(): void;
}

/** A dialog whose content changes while it is open. `build` gives what draws it. */
export function liveDialog(title: string, build: (live: Live) => () => Child, options: DialogOptions = {}): Live {
  const place = h('div.drawn');
  let content: () => Child = () => null;
  const live: Live = {
    draw: () => {
      render(place, content());
      if (opened.element.open && !opened.element.querySelector(':focus')) place.querySelector<HTMLElement>('[autofocus], .acts button')?.focus();
    },
    close: () => opened.close(),
  };
  const opened = dialog(title, () => place, options);
  content = build(live);
  live.draw();
  return live;
}

export const acts = (...buttons: readonly Child[]): HTMLElement => h('div.acts', buttons);

/** What can't be undone is typed, not clicked. It keeps what was typed while the dialog around it is drawn again. */
export function typed(word: string, label: string, done: () => void, close: () => void): Child {
  const run = (): void => {
    close();
    done();
  };
  const final = button(label, { kind: 'final', disabled: true, onclick: run }) as HTMLButtonElement;
  const input = h('input.mono', {
    autocomplete: 'off',
    spellcheck: 'false',
    autofocus: true,
    oninput: () => { final.disabled = (input as HTMLInputElement).value !== word; },
  });
  return h('div.drawn', { 'data-own': true, key: `type ${word}` }, field(['Type ', h('code', word), ' to confirm'], input), acts(button('Cancel', { onclick: close }), final));
}
