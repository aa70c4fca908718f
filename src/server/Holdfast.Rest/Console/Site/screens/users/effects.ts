// What a change of a user does to whoever makes it, and to all. It is shown before the change is made.
import type { Session } from '../../api/session.js';
import type { User } from '../../api/users.js';

export const DEFAULT = 'default';

export interface Effect {
  readonly text: string;
  /** The way back is outside this page. */
  readonly isGrave?: boolean;
}

const TO_MANAGE = ['@all', '@admin', '@dangerous', '@slow', 'acl', 'acl|setuser'];

/** The last rule about a command decides, as in Redis. */
const mayManage = (user: User): boolean => user.rules.findLast((rule) => /^[+-]/.test(rule) && TO_MANAGE.includes(rule.slice(1)))?.startsWith('+') ?? false;

/** Whether a connection is this user without logging in. */
export const isOpen = (user: User): boolean => user.enabled && user.rules.includes('nopass');

const canLogIn = (user: User): boolean => user.enabled
  && (user.has_password || user.rules.includes('nopass') || user.rules.includes('cert') || user.secrets.some(({ ends }) => ends === null || new Date(ends) > new Date()));

export const canManage = (user: User): boolean => mayManage(user) && canLogIn(user);

/** The effects of a user becoming another one, or going when that is null. */
export function effectsOf(users: readonly User[], before: User, after: User | null, session: Session): readonly Effect[] {
  const others = users.filter((user) => user.name !== before.name);
  const isYou = before.name === session.user;
  const losesLogin = canLogIn(before) && !(after && canLogIn(after));
  const effects: Effect[] = [];
  if (canManage(before) && !(after && canManage(after)) && !others.some(canManage)) {
    effects.push({
      text: `${before.name} is the last user that can manage users and nodes. `
        + 'To undo this change, you would have to stop a node and run `holdfast user reset` on its data directory.',
      isGrave: true,
    });
  }

  if (isOpen(before) && !(after && isOpen(after))) effects.push({ text: 'All nodes will reject clients that don’t log in.' });
  if (isYou && losesLogin)
    effects.push({ text: 'This is your own user. You will be logged out everywhere and can’t log in as this user again.' });
  else if (isYou && after && mayManage(before) && !mayManage(after))
    effects.push({ text: 'This is your own user. You will lose permission to manage users, and can’t undo this.' });
  else if (isYou && session.logged_in && after && endsSessions(before, after))
    effects.push({ text: 'This is your own user. Your session will end, and you will have to log in again.' });
  else if (losesLogin && !isOpen(before)) effects.push({ text: `${before.name} will no longer be able to log in, `
    + 'and requests on its open connections will be rejected.' });
  return effects;
}

/** Whoever knows something that is good no more must not stay logged in by it. */
const endsSessions = (before: User, after: User): boolean =>
  (before.has_password && !after.has_password) || before.secrets.some(({ name }) => after.secrets.every((left) => left.name !== name));
