// One page of the keys under a prefix. A page costs the same however many keys there are.
import { type EtcdItem, rangeOfPrefix, readRange } from '../../api/etcd.js';
import { type Key, NO_KEY } from '../../api/key.js';
import type { Page } from '../../frame/page.js';
import { attempt } from '../../parts/failures.js';
import { spell } from '../../parts/keynames.js';
import { pager } from '../../parts/paging.js';
import { blank } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { num } from '../../view/text.js';
import { following } from './following.js';
import { CLOSED, type Place, placeLink } from './place.js';

const PAGE_KEYS = 100;

type Query = Pick<Place, 'keyspace' | 'prefix' | 'from' | 'revision'>;

interface KeyPage {
  readonly items: readonly EtcdItem[];
  readonly before: number;
  readonly total: number;
}

export function keyList(page: Page): (place: Place) => Child {
  const keys = following(page, 'these keys', readPage);

  async function turn(place: Place, { items }: KeyPage, isForward: boolean): Promise<void> {
    const from = isForward ? `${items.at(-1)?.key ?? place.from}\0` as Key : await findPreviousPage(place, page.end);
    location.hash = placeLink(place, { from });
  }

  return (place) => {
    const { keyspace, prefix, from, revision } = place;
    keys.follow(place.list === 'keys' ? { keyspace, prefix, from, revision } : null);
    const { value } = keys;
    return place.list === 'keys' && [
      h('div.names', { 'aria-hidden': 'true' }, h('span', 'Key'), h('span', 'Revision')),
      h('div.rows', { key: `keys ${keyspace} ${prefix} ${from}` },
        keys.render(({ items }) => (items.length > 0 ? items.map((item) => row(place, item)) : nothing(place)))),
      value && pager('key', {
        ...value, shown: value.items.length, turn: (isForward) => void attempt('Turning the page', () => turn(place, value, isForward)),
      }),
    ];
  };
}

async function readPage({ keyspace, prefix, from, revision }: Query, signal: AbortSignal): Promise<KeyPage> {
  const all = { ...rangeOfPrefix(prefix), revision };
  const isFirst = from <= all.from;
  const [{ items, count }, earlier] = await Promise.all([
    readRange(keyspace, { ...all, from: isFirst ? all.from : from, limit: PAGE_KEYS }, signal),
    isFirst ? { count: 0 } : readRange(keyspace, { ...all, end: from }, signal),
  ]);
  return { items, before: earlier.count, total: earlier.count + count };
}

async function findPreviousPage({ keyspace, prefix, from, revision }: Query, signal: AbortSignal): Promise<Key> {
  const earlier = { ...rangeOfPrefix(prefix), end: from, revision, limit: PAGE_KEYS, isDescending: true };
  const { items, count } = await readRange(keyspace, earlier, signal);
  return count > PAGE_KEYS ? items.at(-1)?.key ?? NO_KEY : NO_KEY;
}

const row = (place: Place, { key, modified }: EtcdItem): HTMLElement => h('a.key.plain',
  { key, href: placeLink(place, { ...CLOSED, key }), 'data-row': true, title: spell(key), 'aria-current': key === place.key && 'true' },
  h('span.name.clip', h('bdi', spell(key))), h('span.num', h('span.hush', 'revision '), num(modified)));

const nothing = ({ prefix, from }: Place): Child =>
  blank('search', from ? 'No more keys' : prefix ? 'No key starts with this prefix' : 'No keys');
