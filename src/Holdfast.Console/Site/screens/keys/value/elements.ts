// What a list, set, sorted set or hash holds, and what can be done with it.
import type { Collection, CollectionType, KeyType } from '../../../api/elements.js';
import type { Key } from '../../../api/key.js';
import type { Session } from '../../../api/session.js';
import { button } from '../../../parts/buttons.js';
import { blank, table, type Column } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { num, plural } from '../../../view/text.js';
import { removeCollection } from '../dialogs/remove.js';
import { remaining } from '../list/rows.js';
import { fact, outdated } from '../parts.js';
import { mayChange } from '../rights.js';
import type { OpenKey } from './open.js';

export const TYPE_NAMES: Readonly<Record<KeyType, string>> = { list: 'list', set: 'set', zset: 'sorted set', hash: 'hash', stream: 'stream' };

const COLUMNS: Readonly<Record<CollectionType, readonly Column[]>> = {
  list: [['Index', 'r'], 'Element'],
  set: ['Member'],
  zset: ['Member', ['Score', 'r']],
  hash: ['Field', 'Value'],
};

/** An element may be long: its beginning says what it is. */
const MOST_SHOWN_BYTES = 1024;

const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

export interface ElementActions {
  loadMore(): void;
  deleted(key: Key): void;
}

export function elementsPanel(session: Session, here: OpenKey, collection: Collection, { loadMore, deleted }: ElementActions): Child {
  const { key } = here;
  const { type, count, rows, expiries } = collection;
  const row = (cells: readonly Uint8Array[], at: number): HTMLElement =>
    h('tr', type === 'list' && h('td.r.num', num(at)), cells.map((cell, column) => h(type === 'zset' && column === 1 ? 'td.r.num' : 'td.mono', spelled(cell))),
      expiries !== null && h('td.num', fieldExpiry(expiries[at] ?? null)));
  return [
    h('dl.facts', fact('Type', TYPE_NAMES[type]), fact('Elements', num(count)), expiry(here)),
    outdated(here),
    mayChange(session, 'delete', key) && h('div.row', h('span.row.push', button('Delete…', { kind: 'quiet', mark: 'trash', onclick: () => removeCollection(key, plural(count, 'element'), deleted) }))),
    table(expiries === null ? COLUMNS[type] : [...COLUMNS[type], 'Expires'], rows.map(row), { 'aria-label': 'Elements' }),
    rows.length < count && h('p.row', `${plural(rows.length, 'element')} of ${num(count)}. `, button('Load more', { kind: 'small', onclick: loadMore })),
  ];
}

const fieldExpiry = (expires: number | null): string =>
  (expires === null ? 'never' : Number.isNaN(expires) ? 'unknown' : expires > Date.now() ? `in ${remaining(expires)}` : 'expired');

export const expiry = ({ expires }: OpenKey): HTMLElement => fact('Expires', expires === null ? 'never' : `in ${remaining(expires)}`);

/** For a key whose name is no text: commands over HTTP can't say it. */
export const unnamed = (): HTMLElement => blank('lock', 'This key does not hold a string',
  'The console can’t show its contents because the key name is not text. Use a Redis client instead.');

function spelled(bytes: Uint8Array): string {
  const text = lenient.decode(bytes.subarray(0, MOST_SHOWN_BYTES));
  return bytes.length > MOST_SHOWN_BYTES ? `${text}…` : text;
}
