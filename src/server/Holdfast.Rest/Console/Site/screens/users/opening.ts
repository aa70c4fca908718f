// The way from an open cluster to a closed one, in the order in which nobody locks himself out.
import type { Session } from '../../api/session.js';
import type { User } from '../../api/users.js';
import { may } from '../../frame/rights.js';
import { askToLogIn } from '../../frame/session.js';
import { button } from '../../parts/buttons.js';
import { panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { list } from '../../view/text.js';
import { canManage, DEFAULT, isOpen } from './effects.js';

export interface Steps {
  readonly makeAdmin: () => void;
  readonly makeUser: () => void;
  readonly close: () => void;
}

/** Shows while the default user needs no secret. */
export function openDoor(users: readonly User[], session: Session, { makeAdmin, makeUser, close }: Steps): Child {
  if (!users.some((user) => user.name === DEFAULT && isOpen(user))) return null;
  const others = users.filter((user) => user.name !== DEFAULT);
  const admins = others.filter(canManage);
  const isAdmin = session.user !== DEFAULT && may(session, 'users');
  const programs = others.filter((user) => user.secrets.length > 0);
  const used = programs.filter((user) => user.secrets.some((secret) => secret.last_used)).length;
  const text = 'Anyone with access to a node’s machine has full access to the cluster without logging in. '
    + 'Follow these steps to require a login. Existing clients are not affected until the last step.';
  return panel('This cluster does not require a login', { text }, h('ol.steps',
    step(1, admins.length > 0, 'Create an administrator',
      admins.length > 0
        ? `Administrators: ${list(admins.map((user) => user.name))}.`
        : 'An administrator is a person who logs in with a password and creates the other users.',
      button('New administrator…', { kind: admins.length === 0 ? 'primary' : '', onclick: makeAdmin })),
    step(2, isAdmin, 'Log in here as the administrator', isAdmin ? `You are ${session.user}.`
      : 'This confirms that the password works before you depend on it.',
      !isAdmin && button('Log in…', { kind: admins.length > 0 ? 'primary' : '', disabled: admins.length === 0, onclick: askToLogIn })),
    step(3, false, 'Give each application a user and a secret',
      programs.length > 0 ? `Users that have logged in with their secret: ${used} of ${programs.length}.`
        : 'Applications that don’t log in keep working until the last step.',
      button('New user…', { onclick: makeUser })),
    step(4, false, 'Require login',
      isAdmin
        ? 'Turns off the user “default”. Clients that don’t log in are then rejected.'
        : 'Log in as an administrator first, so that you don’t lock yourself out.',
      button('Require login…', { disabled: !isAdmin, onclick: close }))));
}

const step = (number: number, isDone: boolean, title: string, text: string, act: Child): HTMLElement =>
  h('li', h('span.mark', isDone ? [icon('ok'), h('span.hush', 'done')] : number), h('span', h('b', title), h('span', text)), act);
