// What stands where no keys are.
import { databaseOf, nameOf } from '../../../api/databases.js';
import type { Key } from '../../../api/key.js';
import type { Page } from '../../../frame/page.js';
import { button, go } from '../../../parts/buttons.js';
import { brief, keysLink, spellName } from '../../../parts/keynames.js';
import { blank } from '../../../parts/panels.js';
import { mayReadBelow, mayWriteBelow, readable } from '../rights.js';

export type CreateKey = (name: Key, isExact?: boolean) => void;

export function nothing({ cluster, session }: Page, prefix: Key, create: CreateKey): HTMLElement {
  if (!mayReadBelow(session, prefix)) return hidden(session.user, prefix, readable(session, prefix));
  const mayWrite = mayWriteBelow(session, prefix);
  return cluster.isEmpty || !nameOf(prefix)
    ? blank('keys', cluster.isEmpty ? 'No keys yet' : `No keys in database ${databaseOf(prefix)}`,
      'Write the first one here, with `curl` or with any Redis client.',
      mayWrite && button('New key', { kind: 'primary', mark: 'plus', onclick: () => create(prefix) }))
    : blank('search', 'No keys with this prefix', `No key has the prefix \`${brief(prefix)}\`. Keys are case-sensitive.`,
      mayWrite && button('Create this key', { onclick: () => create(prefix, true) }));
}

/** For who may read other keys than these, or none. */
function hidden(user: string, prefix: Key, places: readonly Key[]): HTMLElement {
  const what = nameOf(prefix) ? `any key with the prefix \`${brief(prefix)}\`` : `any key in database ${databaseOf(prefix)}`;
  return blank('lock', 'You don’t have permission to read these keys',
    `You are logged in as \`${user}\`, and your rules don’t allow reading ${what}.${places.length > 0 ? ' You can read these:' : ''}`,
    places.map((one) => go(spellName(one), keysLink({ prefix: one }))));
}
