import { nameOf } from '../../../api/databases.js';
import type { Key } from '../../../api/key.js';
import type { Listed } from '../../../api/keys.js';
import { folderOf, isFolder, keyLabel, keysLink, spell } from '../../../parts/keynames.js';
import { badge } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { countdown, shorten } from '../../../view/text.js';
import { formatName, formatOf } from '../formats/format.js';
import { typeName } from '../types.js';

const LONGEST_FOLDER = 24;

/** One line of the list: a folder leads into it, a key opens beside it. */
export function row(item: Listed, prefix: Key, open: Key | null): HTMLElement {
  const { key } = item;
  const name = h('span.name.clip', h('bdi', nameOf(key) ? nameIn(nameOf(prefix), nameOf(key)) : keyLabel(key)));
  if (item.folder) return h('a.key', { key: `folder ${key}`, href: keysLink({ prefix: key }), 'data-row': true }, icon('folder'), name, h('span.hush', ' folder'));
  const { expires } = item;
  const what = 'type' in item ? typeName(item.type) : formatName(formatOf(item.beginning, item.beginning.length < item.size));
  return h('a.key', { key: `key ${key}`, href: keysLink({ prefix, key }), 'data-row': true, title: keyLabel(key), 'aria-current': key === open && 'true' },
    h('span'), name, badge(what), h('span.ttl.num', expires !== null && [h('span.hush', 'expires in '), remaining(expires)]));
}

export const rowBeingRead = (at: number): HTMLElement => h('div.key', { key: `row-${at}` }, h('span'), h('span.bone'));

/** The folder stays in sight, paler: "17" alone says nothing. */
function nameIn(prefix: Key, key: Key): Child {
  const cut = isFolder(prefix) ? prefix.length : folderOf(prefix).length;
  const folder = spell(key.slice(0, cut) as Key);
  return [cut > 0 && h('span.dim', cut > LONGEST_FOLDER ? '…' : folder), shorten(spell(key.slice(cut) as Key))];
}

/** A key that has expired is gone with the next look at the list. */
export function remaining(expires: number): string {
  const left = expires - Date.now();
  return left > 0 ? countdown(left) : 'expired';
}
