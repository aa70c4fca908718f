// What a user logs in with: secrets for programs, and a password for people.
import { logIn, type Session } from '../../../api/session.js';
import { addSecret, changeUser, endSecret, type Secret, type User } from '../../../api/users.js';
import { goOnAs } from '../../../frame/session.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { attempt } from '../../../parts/failures.js';
import { field, plainInput } from '../../../parts/fields.js';
import { ACTIONS, table } from '../../../parts/panels.js';
import { passwordFault, passwordField } from '../../../parts/password.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { effectsOf, isOpen } from '../effects.js';
import { ago, day } from '../times.js';
import { confirm } from './confirm.js';
import { lifetimes } from './lifetimes.js';
import { showSecret } from './secret.js';

export interface Logins {
  /** The users as they are now; the dialog follows them while it is open. */
  readonly users: () => readonly User[];
  readonly name: string;
  readonly session: () => Session;
  readonly changed: () => Promise<void>;
  readonly closed: () => void;
}

export function showLogins({ users, name, session, changed, closed }: Logins): Live {
  let secretName = '';
  let ttl = '';
  let password = '';
  let weak: string | null = null;
  let isBusy = false;

  const now = (): User | undefined => users().find((user) => user.name === name);
  const act = async (title: string, run: () => Promise<void>): Promise<void> => {
    isBusy = true;
    opened.draw();
    await attempt(title, run);
    isBusy = false;
    await changed();
  };

  const makeSecret = (user: User): void => {
    const label = secretName || unusedName(user);
    const add = async (): Promise<void> => {
      const { secret } = await addSecret(name, { name: label, ...(ttl && { ttl }) });
      secretName = '';
      await changed();
      showSecret(name, secret);
    };
    const after = { ...user, rules: user.rules.filter((rule) => rule !== 'nopass'), secrets: [...user.secrets, { name: label, made: null, ends: null, last_used: null }] };
    const replaces = user.secrets.some((secret) => secret.name === label);
    const effects = effectsOf(users(), user, after, session());
    if (effects.length === 0 && !replaces) return void act(`Give ${name} a secret`, add);
    confirm({
      title: replaces ? `Replace the secret ${label}` : `Give ${name} a secret`,
      text: replaces && 'The old secret stops working immediately. To keep the old secret valid too, give the new secret a different name.',
      effects,
      word: name,
      run: add,
    });
  };

  const end = (user: User, secret: Secret): void => confirm({
    title: `Revoke the secret ${secret.name}`,
    text: secret.last_used
      ? `It was last used ${ago(secret.last_used)}. Clients that use it will be rejected immediately.`
      : 'This secret has no recorded use. Clients that use it will be rejected immediately.',
    effects: effectsOf(users(), user, { ...user, secrets: user.secrets.filter((one) => one !== secret) }, session()),
    word: name,
    run: async (force) => {
      await endSecret(name, secret.name, force);
      await changed();
    },
  });

  const setPassword = (): void => {
    weak = passwordFault(password);
    if (weak) return opened.draw();
    void act(`Set the password of ${name}`, async () => {
      const next = password;
      await changeUser(name, { password: next });
      // The session was one by the old password.
      if (name === session().user && session().logged_in) goOnAs(await logIn({ user: name, password: next }));
      password = '';
      toast(`${name} has a new password`);
    });
  };

  const dropPassword = (user: User): void => confirm({
    title: `Remove the password of ${name}`,
    text: null,
    effects: effectsOf(users(), user, { ...user, has_password: false }, session()),
    word: name,
    run: async (force) => {
      await changeUser(name, { password: '' }, force);
      await changed();
    },
  });

  const row = (user: User, secret: Secret): HTMLElement => h('tr', { key: secret.name },
    h('td', secret.name), h('td.desk', secret.made ? day(secret.made) : 'unknown'), h('td', secret.ends ? ends(secret.ends) : 'never'),
    h('td', secret.last_used ? ago(secret.last_used) : 'never'), h('td.r', button('Revoke…',
      { kind: 'small', onclick: () => end(user, secret) })));

  const content = (user: User): Child => [
    h('section.part', h('h3', 'Secrets (API keys), for applications and the command line'),
      user.secrets.length > 0 ? table(['Name', ['Created',
        'desk'], 'Expires', 'Last used', ACTIONS], user.secrets.map((secret) => row(user, secret)))
        : h('p', isOpen(user) && user.name === 'default'
          ? 'Clients that don’t log in act as this user. If you add a secret, those clients will be rejected.'
          : 'This user has no secrets.'),
      h('div.trio', { onkeydown: onEnter(() => makeSecret(user)) },
        field('New secret', plainInput('secret-name', secretName, (text) => { secretName = text.trim(); }, { placeholder: unusedName(user) })),
        field('Expires', lifetimes('secret-ttl', ttl, (next) => { ttl = next; })), button('Create…', { onclick: () => makeSecret(user) }))),
    h('section.part', h('h3', `Console password: ${user.has_password ? 'set' : 'not set'}`),
      h('div.trio', { onkeydown: onEnter(setPassword) }, passwordField(password, weak, (next) => { password = next; }),
        button(user.has_password
          ? 'Change password'
          : 'Set password', { disabled: isBusy, 'aria-busy': isBusy && 'true', onclick: setPassword }),
        user.has_password && button('Remove password…', { onclick: () => dropPassword(user) }))),
    acts(button('Close', { kind: 'primary', onclick: () => opened.close() })),
  ];
  const opened = liveDialog(`Credentials of ${name}`, () => () => {
    const user = now();
    return user ? content(user) : acts(button('This user no longer exists', { onclick: () => opened.close() }));
  }, { wide: true, closed });
  return opened;
}

const onEnter = (run: () => void) => (event: KeyboardEvent): void => {
  if (event.key !== 'Enter' || !(event.target instanceof HTMLInputElement)) return;
  event.preventDefault();
  run();
};

const ends = (time: string): Child => (new Date(time) > new Date() ? day(time) : h('span.warn', `expired ${day(time)}`));

const unusedName = ({ secrets }: User): string =>
  ['main', 'next', ...secrets.map((_, at) => `next-${at + 2}`)].find((name) => secrets.every((secret) => secret.name !== name)) ?? 'next';
