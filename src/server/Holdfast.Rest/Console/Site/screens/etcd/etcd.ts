// etcd: browse the keys, revisions and leases of a keyspace.
import { type KeyspaceBody, rangeOfPrefix, readKeyspaces, readRange } from '../../api/etcd.js';
import { NO_KEY } from '../../api/key.js';
import { replaceAddress } from '../../frame/address.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { choice, go } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { findPrefix, spell } from '../../parts/keynames.js';
import { blank, bones, head } from '../../parts/panels.js';
import { poll } from '../../parts/polling.js';
import { type Child, h } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { bytes, num, plural } from '../../view/text.js';
import { fact } from '../keys/parts.js';
import { keyspacesPanel } from '../overview/keyspaces.js';
import { keyDetail } from './key.js';
import { keyList } from './keylist.js';
import { leaseDetail, leaseList } from './leases.js';
import { CLOSED, type Place, placeLink, readPlace, readRevision } from './place.js';

const TYPING_PAUSE_MS = 250;

export function etcd(page: Page): Screen {
  let keyspaces: readonly KeyspaceBody[] = [];
  const polled = poll(page, (signal) => readKeyspaces({ signal }), (found) => { keyspaces = found; });
  const lists = [keyList(page), leaseList(page)];
  const details = [keyDetail(page), leaseDetail(page)];
  const here = (): Place => readPlace(page.ask, keyspaces[0]?.name ?? '');

  /** The text of the fields. It changes with the address, but not while the user types. */
  let typed = { prefix: '', revision: '' };
  let typing = 0;
  function moved(): void {
    clearTimeout(typing);
    typed = { prefix: spell(here().prefix), revision: page.ask.get('revision') ?? '' };
  }

  function type(changes: Partial<typeof typed>): void {
    typed = { ...typed, ...changes };
    clearTimeout(typing);
    typing = setTimeout(() => void seek(), TYPING_PAUSE_MS);
  }

  async function seek(): Promise<void> {
    const [place, sought] = [here(), typed];
    const revision = readRevision(sought.revision) ?? place.revision;
    const prefix = await findPrefix(sought.prefix, place.prefix,
      async (one) => (await readRange(place.keyspace, { ...rangeOfPrefix(one), revision }, page.end)).count);
    if (sought !== typed || page.end.aborted) return;
    replaceAddress(placeLink(place, { prefix, from: NO_KEY, revision, at: 0 }));
    page.redraw();
  }

  function tools(place: Place): Child {
    const onchange = (event: Event): void => { location.hash = link('etcd', { keyspace: (event.target as HTMLSelectElement).value }); };
    const option = ({ name, keys }: KeyspaceBody): Child => h('option', { value: name }, `${name} (${plural(keys, 'key')})`);
    return h('div.tools',
      h('select', { 'aria-label': 'Keyspace', value: place.keyspace, onchange }, keyspaces.map(option)),
      choice<Place['list']>('List', [['keys', 'Keys'], ['leases', 'Leases']], place.list,
        (list) => { location.hash = placeLink(place, { ...CLOSED, list }); }),
      place.list === 'keys' && [
        h('div.seek', icon('search'), plainInput('etcd-prefix', typed.prefix, (prefix) => type({ prefix }),
          { type: 'search', placeholder: 'Prefix, such as /registry/', 'aria-label': 'Prefix', 'data-search': true })),
        plainInput('etcd-revision', typed.revision, (revision) => type({ revision }),
          { inputmode: 'numeric', placeholder: 'At revision', 'aria-label': 'At revision' }),
      ]);
  }

  function render(): Child {
    const place = here();
    const space = keyspaces.find(({ name }) => name === place.keyspace);
    if (!space) return h('div.page', head('etcd'), h('section.panel', withoutKeyspace()));
    const isInvalid = place.list === 'keys' && readRevision(typed.revision) === null;
    const isOpen = !isInvalid && Boolean(place.key || place.lease);
    return h('div.keys.etcd', { 'data-open': isOpen },
      h('section.list', { 'aria-label': 'List' }, tools(place), isInvalid
        ? h('div', { role: 'alert' }, blank('bad', 'This is not a revision', 'Enter a whole number, or nothing for the current revision.'))
        : lists.map((list) => list(place))),
      h('section.detail', { 'aria-label': 'Details' }, h('div.in', { key: `${place.lease} ${place.key}` },
        go('Back', placeLink(place, CLOSED), { kind: 'quiet small narrow-only back', mark: 'back' }),
        !isInvalid && details.map((detail) => detail(place) || null), !isOpen && [summary(space), keyspacesPanel(keyspaces)])));
  }

  function withoutKeyspace(): Child {
    const { isLoaded, failure, refresh } = polled;
    if (!isLoaded) return failure === null ? bones(8) : unread('Could not list the keyspaces', failure, refresh);
    return keyspaces.length > 0
      ? blank('search', 'There is no such keyspace', null, go('All keyspaces', link('etcd')))
      : blank('etcd', 'No etcd keyspaces yet',
        `The first write of an etcd client creates one. Try \`etcdctl --endpoints ${location.host} put greeting hello\`.`);
  }

  moved();
  return {
    render,
    moved,
    leave: () => clearTimeout(typing),
    escape: (isWriting) => {
      if (isWriting || !(here().key || here().lease)) return false;
      location.hash = placeLink(here(), CLOSED);
      return true;
    },
  };
}

const summary = ({ name, revision, compacted, keys, leases, bytes: size }: KeyspaceBody): Child => [
  h('h1.prefix', { tabindex: -1 }, `Keyspace ${name}`),
  h('dl.facts', fact('Revision', num(revision)), fact('Oldest revision', num(Math.max(compacted, 1))), fact('Keys', num(keys)),
    fact('Leases', num(leases)), fact('Size', bytes(size))),
];
