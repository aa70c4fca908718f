// The leases of a keyspace, and the keys of one lease. etcd returns both lists whole, so they are paged here.
import { type EtcdLease, readLease, readLeaseIds } from '../../api/etcd.js';
import type { Page } from '../../frame/page.js';
import { spell } from '../../parts/keynames.js';
import { pager } from '../../parts/paging.js';
import { blank, panel } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { span } from '../../view/text.js';
import { fact } from '../keys/parts.js';
import { following } from './following.js';
import { CLOSED, type Place, placeLink } from './place.js';

/** Each lease on a page takes a request. */
const PAGE_LEASES = 25;
const PAGE_KEYS = 100;

interface LeasePage {
  readonly leases: readonly EtcdLease[];
  readonly before: number;
  readonly shown: number;
  readonly total: number;
}

/** The wanted start of a page, or the start of the last page if the list has become shorter. */
const startWithin = (wanted: number, total: number, size: number): number =>
  Math.max(0, Math.min(wanted, Math.floor((total - 1) / size) * size));

export function leaseList(page: Page): (place: Place) => Child {
  let [opened, start] = ['', 0];
  const leases = following(page, 'the leases', readPage);
  return (place) => {
    if (opened !== place.keyspace) [opened, start] = [place.keyspace, 0];
    leases.follow(place.list === 'leases' ? { keyspace: place.keyspace, start } : null);
    const { value } = leases;
    const turn = (isForward: boolean): void => {
      start = (value?.before ?? 0) + (isForward ? PAGE_LEASES : -PAGE_LEASES);
      page.redraw();
    };
    return place.list === 'leases' && [
      h('div.names', { 'aria-hidden': 'true' }, h('span', 'Lease'), h('span', 'Time left')),
      h('div.rows', { key: `leases ${start}` },
        leases.render((found) => (found.total > 0 ? found.leases.map((lease) => row(place, lease)) : blank('events', 'No leases')))),
      value && pager('lease', { ...value, turn }),
    ];
  };
}

export function leaseDetail(page: Page): (place: Place) => Child {
  let [opened, start] = ['', 0];
  const lease = following(page, 'this lease', async ({ keyspace, id }: { keyspace: string; id: string }, signal) =>
    ({ found: await readLease(keyspace, id, true, signal) }));

  function show(place: Place, { grantedSeconds, remainingSeconds, keys }: EtcdLease): Child {
    const before = startWithin(start, keys.length, PAGE_KEYS);
    const shown = keys.slice(before, before + PAGE_KEYS);
    const turn = (isForward: boolean): void => {
      start = before + (isForward ? PAGE_KEYS : -PAGE_KEYS);
      page.redraw();
    };
    return [
      h('dl.facts', fact('TTL', span(grantedSeconds * 1000)), fact('Time left', span(remainingSeconds * 1000))),
      panel('Keys', {}, h('div.plainrows', shown.map((key) =>
        h('a.key.plain', { key, href: placeLink(place, { ...CLOSED, key, revision: 0 }) }, h('span.name.clip', h('bdi', spell(key)))))),
        pager('key', { before, shown: shown.length, total: keys.length, turn })),
    ];
  }

  return (place) => {
    const id = place.key ? '' : place.lease;
    if (opened !== id) [opened, start] = [id, 0];
    lease.follow(id ? { keyspace: place.keyspace, id } : null);
    return id && [
      h('div.keyname', h('h1', { tabindex: -1 }, `Lease ${id}`)),
      lease.render(({ found }) => (found ? show(place, found) : blank('events', 'This lease has expired, or was revoked'))),
    ];
  };
}

async function readPage({ keyspace, start }: { keyspace: string; start: number }, signal: AbortSignal): Promise<LeasePage> {
  const all = await readLeaseIds(keyspace, signal);
  const before = startWithin(start, all.length, PAGE_LEASES);
  const ids = all.slice(before, before + PAGE_LEASES);
  const leases = await Promise.all(ids.map((id) => readLease(keyspace, id, false, signal)));
  return { leases: leases.filter((lease) => lease !== null), before, shown: ids.length, total: all.length };
}

const row = (place: Place, { id, remainingSeconds, grantedSeconds }: EtcdLease): HTMLElement => h('a.key.plain',
  { key: id, href: placeLink(place, { ...CLOSED, lease: id }), 'data-row': true, 'aria-current': id === place.lease && 'true' },
  h('span.name', id), h('span.num', `${span(remainingSeconds * 1000)} of ${span(grantedSeconds * 1000)}`));
