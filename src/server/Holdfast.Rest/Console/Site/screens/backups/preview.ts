// The dialog that previews and confirms a restore.
import type { Restored, Wish } from '../../api/backups.js';
import { button } from '../../parts/buttons.js';
import { acts, dialog, typed } from '../../parts/dialogs.js';
import { inset } from '../../parts/failures.js';
import { h, type Child } from '../../view/elements.js';
import { clock, list, plural } from '../../view/text.js';
import { describeOverwritten } from './outcome.js';
import { describe, type Selection } from './selection.js';

export function confirmRestore(wish: Wish & Selection, expected: Restored, start: () => void): void {
  const { time, keys, deleted, overwritten, kept = 0, keyspaces, user_names: users, exact } = expected;
  const settings = expected.kept_settings ?? expected.lost_settings ?? [];
  const counts = wish.replace
    ? `${plural(deleted, 'key')} will be deleted and ${plural(keys, 'key')} restored${describeOverwritten(overwritten)}`
    : `${plural(keys, 'missing key')} will be restored and ${plural(kept, 'existing key')} left unchanged`;
  const word = confirmationText(wish);
  const buttons = (close: () => void): Child => (word
    ? typed(word, wish.replace ? 'Delete and restore' : 'Restore', start, close)
    : acts(button('Cancel', { onclick: close }), button('Restore', { kind: 'primary', onclick: () => { close(); start(); } })));
  dialog(wish.replace ? 'Replace these keys?' : 'Restore the missing keys?', (close) => [
    h('p', wish.replace ? 'This replaces ' : 'This covers ', describe(wish, wish.into), '.'),
    h('p', h('b', counts), `, as of ${clock(new Date(time))}.`),
    keys === 0 && kept > 0 && inset('warn', 'No key of that backup is missing now. To undo a deletion, choose a time before it.'),
    !exact && inset('warn', 'Some writes after that time are missing from the backup.'),
    settings.map((text) => inset('warn', `The setting ${text}.`)),
    keyspaces && h('p', h('b', `These etcd keyspaces are ${wish.replace ? 'replaced' : 'restored'}, too: ${list(keyspaces)}.`)),
    wish.users && (users.length === 0 ? h('p', 'The backup has no users.') : inset('warn', [
      h('b', `${plural(users.length, 'user')} will be restored: ${list(users)}. `),
      'Users that were removed since then return, and old passwords and secrets work again. Everybody has to log in again.',
    ])),
    buttons(close),
  ]);
}

/** The text that the user must type to confirm; null if nothing is overwritten. */
function confirmationText({ replace, users, database, into, prefix, pattern }: Wish & Selection): string | null {
  if (!replace) return users ? 'users' : null;
  return into + prefix || pattern || (database === null ? 'all keys' : `database ${database}`);
}
