// What the address says: `#/etcd?keyspace=default&prefix=/registry/&key=/registry/health`.
import { type Key, keyParameters, NO_KEY, readKey } from '../../api/key.js';
import { link } from '../../frame/page.js';

export interface Place {
  readonly keyspace: string;
  readonly list: 'keys' | 'leases';
  readonly prefix: Key;
  /** The first key of the page. */
  readonly from: Key;
  /** The revision at which keys are listed and read; zero is the current one. */
  readonly revision: number;
  /** The open key, and the revision at which its value is shown if that is an earlier one. */
  readonly key: Key;
  readonly at: number;
  /** The open lease. */
  readonly lease: string;
}

/** The changes that close the right side. */
export const CLOSED = { key: NO_KEY, at: 0, lease: '' } as const;

export function readPlace(ask: URLSearchParams, firstKeyspace: string): Place {
  const key = (name: string): Key => {
    try {
      return readKey(ask.get(name) ?? '', ask.get('key_encoding'));
    } catch {
      return NO_KEY;
    }
  };
  return {
    keyspace: ask.get('keyspace') ?? firstKeyspace,
    list: ask.get('list') === 'leases' ? 'leases' : 'keys',
    prefix: key('prefix'),
    from: key('from'),
    revision: readRevision(ask.get('revision') ?? '') ?? 0,
    key: key('key'),
    at: readRevision(ask.get('at') ?? '') ?? 0,
    lease: /^[0-9a-f]{1,16}$/.exec(ask.get('lease') ?? '')?.[0].padStart(16, '0') ?? '',
  };
}

/** Zero for an empty text, and null for an invalid one. Commas are allowed, because the page shows revisions with them. */
export const readRevision = (text: string): number | null =>
  (/^(\d{0,15}|\d{1,3}(,\d{3}){1,4})$/.test(text.trim()) ? Number(text.replaceAll(',', '')) : null);

export function placeLink(place: Place, changes: Partial<Place> = {}): string {
  const { keyspace, list, prefix, from, revision, key, at, lease } = { ...place, ...changes };
  return link('etcd', {
    keyspace, list: list === 'keys' ? '' : list, ...keyParameters({ prefix, from, key }), revision: revision || '', at: at || '', lease,
  });
}
