// Who may use the cluster, for what, and how they show who they are.
import { changeUser, readUsers, removeUser, type User } from '../../api/users.js';
import { replaceAddress } from '../../frame/address.js';
import type { Page, Screen } from '../../frame/page.js';
import { button, type MenuItem } from '../../parts/buttons.js';
import type { Live } from '../../parts/dialogs.js';
import { attempt, unread } from '../../parts/failures.js';
import { bones, head } from '../../parts/panels.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { confirm } from './dialogs/confirm.js';
import { changeRights } from './dialogs/change.js';
import { createUser } from './dialogs/create.js';
import { changeLimits } from './dialogs/limits.js';
import { showLogins } from './dialogs/logins.js';
import { DEFAULT, effectsOf } from './effects.js';
import { openDoor } from './opening.js';
import { userTable } from './table.js';

const REFRESH_MS = 5000;

export function users(page: Page): Screen {
  let known: readonly User[] | null = null;
  let failure: unknown = null;
  let logins: Live | null = null;

  const read = async (): Promise<void> => {
    try {
      known = await readUsers({ signal: page.end });
      failure = null;
    } catch (thrown) {
      if (page.end.aborted) return;
      failure = thrown;
    }

    page.redraw();
    logins?.draw();
  };
  const changed = (): void => void read();
  const showLoginsOf = (name: string): void => {
    logins = showLogins({ users: () => known ?? [], name, session: () => page.session, changed: read, closed: () => { logins = null; } });
  };
  const moved = (): void => {
    const name = page.ask.get('user');
    if (name === null || !known) return;
    replaceAddress('#/users');
    if (known.some((user) => user.name === name)) showLoginsOf(name);
  };

  const turn = (user: User, enabled: boolean): void => {
    const effects = effectsOf(known ?? [], user, { ...user, enabled }, page.session);
    const set = async (next: boolean, force = false): Promise<void> => {
      await changeUser(user.name, { enabled: next }, force);
      changed();
    };
    const title = `Turn ${user.name} ${enabled ? 'on' : 'off'}`;
    const run = async (force = false): Promise<void> => {
      await set(enabled, force);
      toast(`${user.name} is ${enabled ? 'on' : 'off'}`, ['Undo', () => void attempt(`Turn ${user.name} ${enabled ? 'off' : 'on'}`, () => set(!enabled))]);
    };
    if (enabled) void attempt(title, run);
    else confirm({ title, text: 'The user is rejected immediately on all nodes. Its rules and secrets are kept, '
      + 'and apply again when you turn the user on.', effects, word: user.name, run });
  };
  const remove = (user: User): void => confirm({
    title: `Remove ${user.name}`,
    text: 'The user’s secrets and rules are deleted permanently. The data that the user wrote is kept.',
    effects: effectsOf(known ?? [], user, null, page.session),
    word: user.name,
    isFinal: true,
    run: async (force) => {
      await removeUser(user.name, force);
      toast(`Removed ${user.name}`);
      changed();
    },
  });
  const acts = (user: User): readonly MenuItem[] => [
    ['Secrets and password…', 'Manage credentials. Existing secrets work until you revoke them', () => showLoginsOf(user.name)],
    ['Change the rules…', 'Takes effect immediately, including for open connections',
      () => changeRights(known ?? [], user, page.session, changed)],
    ['Limits…', 'Limit its requests, bytes and connections on each node', () => changeLimits(user, changed)],
    user.enabled ? ['Turn off…', 'Block the user without deleting it',
      () => turn(user, false)] : ['Turn on', 'Allow the user to log in again', () => turn(user, true)],
    ...(user.name === DEFAULT ? [] : [['Remove…', 'Delete the user with its secrets and rules', () => remove(user)] as const]),
  ];

  const makeUser = (): void => createUser({ role: 'writer', made: changed });
  const makeAdmin = (): void => createUser({ role: 'admin', kind: 'person', made: changed });
  const closeDoor = (): void => {
    const door = known?.find((user) => user.name === DEFAULT);
    if (door) turn(door, false);
  };
  const body = (): Child => {
    if (failure && !known) return h('section.panel', unread('The users could not be read', failure, changed));
    if (!known) return h('section.panel', bones(4));
    return [openDoor(known, page.session, { makeAdmin, makeUser, close: closeDoor }), h('section.panel', userTable(known, page.session, acts))];
  };

  page.every(REFRESH_MS, changed);
  void read().then(moved);
  return {
    render: () => h('div.page', head('Users',
      'The applications and people that can use this cluster. The same rules apply to HTTP, Redis and this console.',
      button('New user…', { kind: 'primary', mark: 'plus', onclick: makeUser })), body()),
    moved,
  };
}
