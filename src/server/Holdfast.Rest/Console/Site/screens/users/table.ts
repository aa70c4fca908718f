import type { Session } from '../../api/session.js';
import type { User } from '../../api/users.js';
import { link } from '../../frame/page.js';
import { menu, type MenuItem } from '../../parts/buttons.js';
import { ACTIONS, badge, table, type Column } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { plural } from '../../view/text.js';
import { rightsOf, ROLES } from './dialogs/rights.js';
import { isOpen } from './effects.js';
import { ago } from './times.js';

const COLUMNS: readonly Column[] = ['Name', 'Role', 'Keys', ['Logs in with', 'desk'], ['Last used', 'r desk'], ACTIONS];
/** What isn't used for so long may be forgotten, and open to whoever finds it. */
const FORGOTTEN_MS = 30 * 86_400_000;

export const userTable = (users: readonly User[], session: Session, acts: (user: User) => readonly MenuItem[]): HTMLElement =>
  table(COLUMNS, users.map((user, at) => h('tr', { key: user.name },
    h('td', h('a', { href: link('users', { user: user.name }), 'data-row': true, title: user.name }, user.name), user.name === session.user && [' ', h('small', 'you')]),
    h('td', roleOf(user)),
    h('td', keysOf(user)),
    h('td.desk', loginsOf(user)),
    h('td.r.desk', lastUse(user)),
    h('td.r', menu('Actions', `user-${at}`, acts(user))))));

/** Rules are shown only for a user whose rules match no role. */
function roleOf(user: User): Child {
  const [name, meaning] = user.role ? ROLES[user.role] : ['Custom', null];
  const rules = rightsOf(user).filter((rule) => !/^[~%]/.test(rule)).join(' ');
  return [name, !user.enabled && [' ', badge('off', 'warn')],
    h('div.desk', meaning ? h('small', meaning) : h('small.mono.clip.rules', { title: rules }, rules))];
}

function keysOf({ prefixes, rules }: User): Child {
  const patterns = prefixes ?? rules.filter((rule) => /^[~%]/.test(rule));
  if (prefixes?.length === 0 || patterns.includes('~*')) return 'all keys';
  return patterns.length === 0 ? h('span.dim', 'none') : patterns.map((pattern) => [h('code', pattern), ' ']);
}

function loginsOf(user: User): Child {
  if (isOpen(user)) return badge('no login required', 'warn');
  const ways = [user.secrets.length > 0 && plural(user.secrets.length, 'secret'), user.has_password && 'password', user.rules.includes('cert') && 'certificate'];
  return ways.filter(Boolean).join(', ') || h('span.dim', 'nothing');
}

function lastUse(user: User): Child {
  const last = user.secrets.map((secret) => secret.last_used ?? '').sort().at(-1);
  // Only logins with a secret are recorded.
  const isRecorded = user.secrets.length > 0 && !user.has_password && !user.rules.includes('cert');
  if (!last) return h('span.dim', isRecorded ? 'never' : 'unknown');
  const isForgotten = isRecorded && Date.now() - new Date(last).getTime() > FORGOTTEN_MS;
  return h('span', { class: isForgotten && 'warn', title: 'The last login with a secret, accurate to an hour' }, ago(last));
}
