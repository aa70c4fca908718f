import { button } from '../../../parts/buttons.js';
import { acts, dialog, typed } from '../../../parts/dialogs.js';
import { attempt, inset } from '../../../parts/failures.js';
import { h, type Child } from '../../../view/elements.js';
import type { Effect } from '../effects.js';

export interface Deed {
  /** What is done; the last button says the same. */
  readonly title: string;
  readonly text: Child;
  readonly effects: readonly Effect[];
  /** Typed before something that can't be undone here. */
  readonly word: string;
  /** Asks for the word in any case. */
  readonly isFinal?: boolean;
  /** `force` is true once a grave effect was confirmed. */
  readonly run: (force: boolean) => Promise<void>;
}

export const effectList = (effects: readonly Effect[]): Child => effects.map(({ text, isGrave }) => inset(isGrave ? 'bad' : 'warn', text));

/** Says what comes of something, and does it then. */
export function confirm({ title, text, effects, word, isFinal, run }: Deed): void {
  const isGrave = effects.some((effect) => effect.isGrave);
  const start = (): void => void attempt(title, () => run(isGrave));
  dialog(`${title}?`, (close) => [
    text && h('p', text), effectList(effects),
    isFinal || isGrave
      ? typed(word, title, start, close)
      : acts(button('Cancel', { onclick: close, autofocus: true }), button(title, { kind: 'danger', onclick: () => { close(); start(); } })),
  ]);
}
