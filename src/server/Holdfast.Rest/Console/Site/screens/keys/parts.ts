import type { Key } from '../../api/key.js';
import { explain, inset, isUnsure, refusal } from '../../parts/failures.js';
import { h, type Child } from '../../view/elements.js';
import { clock, rich } from '../../view/text.js';

export interface KeyActions {
  /** The open key was written. */
  changed(): void;
  deleted(key: Key): void;
}

/** One of the facts on top of the right side. */
export const fact = (name: string, what: Child): HTMLElement => h('div', h('dt', name), h('dd.num', what));

/** Changes what stands before it. */
export const textButton = (text: string, onclick: () => void): HTMLElement => h('button.change', { type: 'button', onclick }, text);

/** What is shown as if it were of now must be. `isOld`: a replica answered. */
export function outdated({ failure, heard }: { readonly failure: unknown; readonly heard: Date }, isOld = false): Child {
  if (failure !== null) return inset('warn', [h('b',
    `Last loaded at ${clock(heard)}. `), 'The key could not be reloaded: ', rich(explain(failure))]);
  return isOld && inset('warn', [h('b',
    'This may be out of date. '), 'The key’s partition has no leader, so this value comes from a replica.']);
}

/** Why something was not written, or that this isn't known. For writes that do no harm when they are tried again. */
export function unwritten(failure: unknown, what: 'saved' | 'created' | 'deleted' | 'changed' | 'acknowledged'): HTMLElement {
  return isUnsure(failure)
    ? refusal(`It isn’t known whether anything was ${what}.`,
      `${explain(failure)} It is safe to try again: the change is never applied twice.`)
    : refusal(`Nothing was ${what}.`, explain(failure));
}
