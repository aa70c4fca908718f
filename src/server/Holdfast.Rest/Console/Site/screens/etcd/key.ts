// An open key: its value at one revision, and its earlier versions.
import { type EtcdItem, isCompacted, readRange } from '../../api/etcd.js';
import { bytesOf, type Key } from '../../api/key.js';
import type { Page } from '../../frame/page.js';
import { button, choice, square } from '../../parts/buttons.js';
import { spell } from '../../parts/keynames.js';
import { blank, panel, table } from '../../parts/panels.js';
import { save } from '../../parts/saving.js';
import { copy } from '../../parts/toasts.js';
import { type Child, h } from '../../view/elements.js';
import { num, bytes as size } from '../../view/text.js';
import { fact } from '../keys/parts.js';
import { type Content, contentOf, describe, type View } from '../keys/value/content.js';
import { fileName } from '../keys/value/download.js';
import { textOfView, valueView } from '../keys/value/view.js';
import { following } from './following.js';
import { CLOSED, type Place, placeLink } from './place.js';

const SHOWN_BYTES = 64 * 1024;
const PAGE_VERSIONS = 20;

type Query = Pick<Place, 'keyspace' | 'key' | 'revision'>;

interface Value {
  readonly keyspace: string;
  readonly item: EtcdItem;
  readonly content: Content;
}

interface History {
  /** The newest first. `at` is a revision at which the version can be read, since its own may be compacted. */
  readonly versions: readonly { readonly item: EtcdItem; readonly at: number }[];
  readonly ends: 'created' | 'compacted' | 'more';
}

export function keyDetail(page: Page): (place: Place) => Child {
  let chosen: View | null = null;
  let opened = '';
  let maxVersions = PAGE_VERSIONS;
  /** What the open key was at earlier revisions. That never changes. */
  let past = new Map<number, EtcdItem>();
  let last: Value | null = null;
  const value = following(page, 'this key', async (query: Query, signal) => {
    last = await readValue(query, last, signal);
    return { found: last };
  });
  const history = following(page, 'the history', (query: Query & { max: number }, signal) => readHistory(query, query.max, past, signal));

  const choose = (view: View): void => {
    chosen = view;
    page.redraw();
  };
  const showMore = (): void => {
    maxVersions += 5 * PAGE_VERSIONS;
    page.redraw();
  };
  return (place) => {
    const { keyspace, key, revision, at } = place;
    if (opened !== `${keyspace}:${key}`) [opened, chosen, maxVersions, past] = [`${keyspace}:${key}`, null, PAGE_VERSIONS, new Map()];
    value.follow(key ? { keyspace, key, revision: at || revision } : null);
    history.follow(key ? { keyspace, key, revision, max: maxVersions } : null);
    return key && [
      h('div.keyname', h('h1', { tabindex: -1 }, h('bdi', spell(key))),
        square('Copy the key', 'copy', { onclick: () => void copy(spell(key), 'Key') })),
      value.render(({ found }) => (found ? valuePanel(place, found, chosen, choose) : absent(place))),
      (at > 0 || value.value?.found) && panel('History', {}, history.render((known) => historyTable(place, known, showMore))),
    ];
  };
}

/** The value is read only if the key has changed, because it may be large. */
async function readValue({ keyspace, key, revision }: Query, last: Value | null, signal: AbortSignal): Promise<Value | null> {
  const read = async (withValues: boolean): Promise<EtcdItem | undefined> =>
    (await readRange(keyspace, { from: key, revision, withValues }, signal)).items[0];
  if (last?.keyspace === keyspace && last.item.key === key && (await read(false))?.modified === last.item.modified) return last;
  const item = await read(true);
  if (!item) return null;
  const bytes = bytesOf(item.value.slice(0, SHOWN_BYTES) as Key);
  const stored = { key, bytes, size: item.value.length, revision: item.modified, expires: null, partition: null, isOld: false };
  return { keyspace, item, content: await contentOf(stored) };
}

/** etcd has no call for the history of a key, so each version is read at the revision before the next one. */
async function readHistory(query: Query, max: number, past: Map<number, EtcdItem>, signal: AbortSignal): Promise<History> {
  const versions: History['versions'][number][] = [];
  for (let at = query.revision; versions.length < max;) {
    try {
      const item = past.get(at) ?? (await readRange(query.keyspace, { from: query.key, revision: at }, signal)).items[0];
      if (item) versions.push({ item, at });
      if (item && at > 0) past.set(at, item);
      if (!item || item.version === 1) return { versions, ends: 'created' };
      at = item.modified - 1;
    } catch (failure) {
      if (isCompacted(failure)) return { versions, ends: 'compacted' };
      throw failure;
    }
  }

  return { versions, ends: 'more' };
}

function valuePanel(place: Place, { item, content }: Value, chosen: View | null, choose: (view: View) => void): Child {
  const { views, stored } = content;
  const view = views.find((one) => one === chosen) ?? views[0] ?? 'Hex';
  const isWhole = stored.bytes.length === stored.size;
  const download = (): void => save(new Blob([bytesOf(item.value)]), fileName(item.key, content));
  const copyValue = (): void => void copy(textOfView(content, view), 'Value');
  return [
    h('dl.facts', fact('Type', describe(content)), fact('Size', size(stored.size)), fact('Revision', num(item.modified)),
      fact('Created at', num(item.created)), fact('Version', num(item.version)), fact('Lease', leaseLink(place, item))),
    h('div.row', choice('Show as', views.map((one) => [one, one] as const), view, choose), h('span.row.push',
      isWhole && view !== 'Image' && button('Copy', { kind: 'quiet', mark: 'copy', onclick: copyValue }),
      button('Download', { kind: 'quiet', mark: 'load', onclick: download }))),
    valueView(content, view, isWhole
      ? content.packing !== null && `Decompressed from ${content.packing}${content.isWhole ? '' : ', in part'}.`
      : `Showing the first ${size(SHOWN_BYTES)} of ${size(stored.size)}. Download the value to get all of it.`),
  ];
}

function historyTable(place: Place, { versions, ends }: History, showMore: () => void): Child {
  const rows = versions.map(({ item, at }, index) => {
    const isShown = place.at > 0 ? place.at >= item.modified && place.at < (versions[index - 1]?.item.modified ?? Infinity) : index === 0;
    const target = { href: placeLink(place, { at: index === 0 ? 0 : at }), 'aria-current': isShown && 'true' };
    return h('tr', { key: item.modified }, h('td.num', h('a', target, num(item.modified))), h('td.num', num(item.version)),
      h('td', leaseLink(place, item)));
  });
  return [
    table(['Revision', 'Version', 'Lease'], rows),
    ends === 'compacted' && h('p.in.dim', 'Earlier versions have been compacted.'),
    ends === 'more' && h('div.in', button('Show earlier versions', { onclick: showMore })),
  ];
}

const leaseLink = (place: Place, { lease }: EtcdItem): Child =>
  (lease === null ? 'none' : h('a.mono', { href: placeLink(place, { ...CLOSED, lease }) }, lease));

const absent = ({ at, revision }: Place): Child => (at || revision
  ? blank('search', `This key did not exist at revision ${num(at || revision)}`)
  : blank('search', 'This key does not exist', 'If it was deleted, enter an earlier revision above the list to read it.'));
