// The right side while no key is open: what can be done with all keys under a prefix, and the way back to single ones.
import { databaseOf, nameOf, spansDatabases } from '../../api/databases.js';
import { NO_KEY, type Key } from '../../api/key.js';
import { countKeys, pairsQuery, type CountBody } from '../../api/keys.js';
import { link, type Page } from '../../frame/page.js';
import { may } from '../../frame/rights.js';
import { button, command, go } from '../../parts/buttons.js';
import { dialog, typed } from '../../parts/dialogs.js';
import { refusal, explain } from '../../parts/failures.js';
import { brief, keyLabel, keysLink, listCommand, prefixParameters, spellName } from '../../parts/keynames.js';
import { badge, panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, clock, num, plural, rich } from '../../view/text.js';
import { clear, clearingOf, forgetClearing, MOST_COUNTED, type Clearing } from './clearing.js';
import { elementDrafts } from './collections/drafts.js';
import { drafts as documentDrafts } from './documents/editor.js';
import { valueDrafts } from './editing/drafts.js';
import type { Databases } from './list/databases.js';
import { formatName } from './formats/format.js';
import { openedLately } from './opened.js';
import { fact } from './parts.js';
import { mayDeleteAll, mayReadBelow, readable } from './rights.js';
import { download } from './value/download.js';

export interface Below {
  /** `isFiltered`: whether the list shows only one type of keys. */
  render(prefix: Key, isFiltered: boolean): Child;
  /** Counts again. */
  refresh(): void;
}

export function below(page: Page, databases: Databases, cleared: () => void): Below {
  let counted: { readonly prefix: Key; readonly count: CountBody | null; readonly failure: unknown } | null = null;
  let asking = new AbortController();

  /** Resolves to null if the count failed, or another one has replaced it. */
  async function count(prefix: Key): Promise<CountBody | null> {
    asking.abort();
    asking = new AbortController();
    const { signal } = asking;
    counted = { prefix, count: counted?.prefix === prefix ? counted.count : null, failure: null };
    const result = await countKeys(prefix, MOST_COUNTED, { signal })
      .then((answer) => ({ count: answer, failure: null }), (failure: unknown) => ({ count: null, failure }));
    if (signal.aborted) return null;
    counted = { prefix, ...result };
    page.redraw();
    return result.count;
  }

  page.end.addEventListener('abort', () => asking.abort());

  const changed = (): void => {
    page.redraw();
    if (counted && clearingOf(counted.prefix) === null) {
      void count(counted.prefix);
      cleared();
    }
  };

  const where = (prefix: Key): string => (databaseOf(prefix) !== 0 || databases.hasOthers ? ` in database ${databaseOf(prefix)}` : '');

  async function ask(prefix: Key): Promise<void> {
    const now = await count(prefix);
    if (now === null) return;
    const title = `Delete ${amount(now)}`;
    dialog(`${title}?`, (close) => [
      h('p', 'All keys with the prefix ', h('code', brief(prefix)), where(prefix),
        ' will be deleted, including any that are added from now on. This can’t be undone.'),
      typed(spellName(prefix), title, () => void clear(prefix, left(now), changed), close),
    ]);
  }

  return {
    refresh: () => { if (counted) void count(counted.prefix); },
    render: (prefix, isFiltered) => {
      if (counted?.prefix !== prefix) void count(prefix);
      const now = counted?.count ?? null;
      const running = clearingOf(prefix);
      const isShared = spansDatabases(prefix) && databases.hasOthers;
      const listing = isShared ? null : listCommand(prefix);
      return [
        h('h1.prefix', { tabindex: -1 }, nameOf(prefix) ? ['Keys with the prefix ', h('code', brief(prefix))] : 'All keys', where(prefix)),
        counted?.failure ? h('p.dim', 'The keys could not be counted: ', rich(explain(counted.failure)))
          : facts(page, databases, prefix, now),
        running && progress(running, () => void clear(prefix, now && left(now), changed), () => { forgetClearing(prefix); page.redraw(); }),
        h('div.row',
          may(page.session, 'watch') && go('Watch their changes', link('changes', prefixParameters(prefix)), { mark: 'changes' }),
          button(isShared ? 'Export all databases' : 'Export', { mark: 'load', title: 'Export as JSON that `holdfast import` can read',
            onclick: () => void download(pairsQuery(prefix), 'keys.json') }),
          now !== null && now.keys > 0 && running === null && mayDeleteAll(page.session, prefix)
            && (isFiltered ? h('span.dim', 'These figures and actions cover all types. To delete the keys, remove the type filter.')
              : button('Delete them all…', { mark: 'trash', kind: 'danger', onclick: () => void ask(prefix) }))),
        unsaved(page),
        lately(page),
        listing !== null && h('div.field', h('span.label', 'Equivalent command'), h('div', command(listing))),
      ];
    },
  };
}

const left = ({ keys, complete }: CountBody): number | null => (complete ? keys : null);
const amount = ({ keys, complete }: CountBody): string => (complete ? plural(keys, 'key') : `more than ${num(keys)} keys`);

function facts(page: Page, { sizes, hasOthers }: Databases, prefix: Key, now: CountBody | null): Child {
  if (now === null) return h('dl.facts', fact('Keys', '…'), fact('Size', '…'), fact('With an expiry', '…'));
  if (now.complete) return h('dl.facts', fact('Keys', num(now.keys)), fact('Size', bytes(now.bytes)), fact('With an expiry', num(now.expiring)));
  // The partitions know how many keys they have in all. That is of use to who may read them all.
  const keys = nameOf(prefix) === NO_KEY && readable(page.session, prefix).includes(prefix) ? sizes?.get(databaseOf(prefix)) : undefined;
  const size = page.cluster.partitions.reduce((sum, partition) => sum + partition.bytes, 0);
  return keys !== undefined
    ? h('dl.facts', fact('Keys', num(keys)), fact('Size', hasOthers ? `more than ${bytes(now.bytes)}` : bytes(size)))
    : h('dl.facts', fact('Keys', `more than ${num(now.keys)}`), fact('Size', `more than ${bytes(now.bytes)}`));
}

function progress({ prefix, left, failure }: Clearing, again: () => void, close: () => void): HTMLElement {
  if (failure !== null) {
    return h('div.stack', refusal('The deletion failed.', `${explain(failure)} Keys that were deleted stay deleted.`),
      h('div.row', button('Delete the rest', { kind: 'danger', onclick: again }), button('Leave the rest', { onclick: close })));
  }

  return h('div.inset', { role: 'status' }, h('span', h('b', 'Deleting. '), left === null ? `More than ${num(MOST_COUNTED)} keys are left.` : `${plural(left, 'key')} left.`,
    ` Keep this page open until all keys with the prefix ${brief(prefix)} are deleted.`));
}

function unsaved(page: Page): Child {
  const drafts = [...valueDrafts.all(page), ...elementDrafts.all(page), ...documentDrafts.all(page)];
  return drafts.length > 0 && panel('Unsaved drafts', {}, h('div.plainrows', drafts.map(({ key, typed: time }) =>
    line(key, h('span.dim', clock(new Date(time)))))));
}

function lately(page: Page): Child {
  // Another user of this browser may have opened them.
  const opened = openedLately(page.cluster).filter(({ key }) => mayReadBelow(page.session, key));
  return opened.length > 0 && panel('Recently opened', {}, h('div.plainrows', opened.map(({ key, format }) =>
    line(key, badge(formatName(format))))));
}

const line = (key: Key, about: Child): HTMLElement => h('a.key.plain', { href: keysLink({ key }), 'data-row': true },
  h('span.name.clip', databaseOf(key) !== 0 && [badge(`db ${databaseOf(key)}`), ' '], keyLabel(key)), about);
