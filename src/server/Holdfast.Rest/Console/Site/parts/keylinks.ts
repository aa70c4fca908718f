// Key names in reports.
import { inDatabase } from '../api/databases.js';
import { nameIn, type KeyName } from '../api/diagnostics.js';
import type { Key } from '../api/key.js';
import { h, type Child } from '../view/elements.js';
import { keysLink, spell } from './keynames.js';
import { badge } from './panels.js';

const MAX_LENGTH = 120;

/** The name under which a database stores a key. */
export const storedKey = (key: KeyName): Key => inDatabase(key.database, nameIn(key));

/** A link that opens the key, with its database unless that is the first. */
export function keyLink(key: KeyName): Child {
  const text = spell(nameIn(key));
  return [
    key.database > 0 && [badge(`db ${key.database}`), ' '],
    text === '' ? h('span.dim', '(the empty key)')
      : h('a.mono', { href: keysLink({ key: storedKey(key) }) }, text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text),
  ];
}
