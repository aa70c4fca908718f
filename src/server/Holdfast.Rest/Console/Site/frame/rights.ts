import type { Right, Session } from '../api/session.js';
import { h } from '../view/elements.js';
import { icon } from '../view/icons.js';
import { button } from '../parts/buttons.js';
import { blank } from '../parts/panels.js';
import { copy } from '../parts/toasts.js';

export const may = (session: Session, right: Right): boolean => session.may.includes(right);

/** One line for who may not change something, where the buttons would be. */
export const locked = (session: Session, what = 'write'): HTMLElement =>
  h('span.row.dim', icon('lock'), h('span', `You don’t have permission to ${what}`), h('span.hush', ` (${session.user})`));

/** Who you are, what is missing, and how to get it. */
export const refused = (session: Session, what: string, needs: string): HTMLElement => blank('lock',
  `You don’t have permission to view ${what}`,
  `You are logged in as \`${session.user}\` with the rules \`${session.rules.join(' ')}\`. This page needs \`${needs}\`. `
    + 'An administrator can grant this permission on the Users page.',
  button('Copy an access request',
    { mark: 'copy', onclick: () => void copy(`Please add ${needs} to the Holdfast user ${session.user}.`, 'Request') }));
