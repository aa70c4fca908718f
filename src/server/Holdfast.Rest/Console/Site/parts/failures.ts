import { NoAnswer, Problem } from '../api/problem.js';
import { h, type Child } from '../view/elements.js';
import { icon } from '../view/icons.js';
import { rich, sentence } from '../view/text.js';
import { button } from './buttons.js';
import { acts, dialog } from './dialogs.js';
import { blank } from './panels.js';

/** The codes that the manual doesn't list, because they stand for any error. */
const GENERIC_CODE = /^(?:ERR|grpc-\d+)$/;

/** What went wrong, in the words of the node that refused, and its code to look up. */
export function explain(failure: unknown): string {
  if (!(failure instanceof Problem)) return failure instanceof Error ? failure.message : String(failure);
  return sentence(GENERIC_CODE.test(failure.code) ? failure.detail : `${failure.detail.replace(/\.$/, '')} (\`${failure.code}\`).`);
}

/** Stands where something could not be read. */
export const unread = (title: string, failure: unknown, again: () => void): HTMLElement => blank('bad', title, explain(failure), button('Try again', { onclick: again }));

/** Stands out within a panel or a dialog, in whole sentences. */
export const inset = (level: 'warn' | 'bad', text: Child): HTMLElement =>
  h('div.inset', { class: level, role: level === 'bad' && 'alert' }, icon(level), h('span', typeof text === 'string' ? rich(text) : text));

/** Stands above what could not be written, until that is tried again. */
export const refusal = (title: string, text: string): HTMLElement => inset('bad', [h('b', `${title} `), rich(text)]);

/** Whether a change that failed may have been made all the same. */
export const isUnsure = (failure: unknown): boolean => failure instanceof NoAnswer || (failure instanceof Problem && failure.outcome === 'unknown');

/** Carries out what was asked for, and says so if it failed. */
export async function attempt(title: string, run: () => Promise<unknown>): Promise<boolean> {
  try {
    await run();
    return true;
  } catch (failure) {
    dialog(isUnsure(failure) ? `${title}: result unknown` : `${title}: failed`, (close) => [
      h('p', rich(explain(failure))), isUnsure(failure) && h('p',
        'The change may have been applied anyway. If so, it will appear on this page.'),
      acts(button('Close', { onclick: close, autofocus: true })),
    ]);
    return false;
  }
}
