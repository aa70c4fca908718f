// The query field and one page of results. Queries can be expensive, so they are not repeated in the background.
import { nameIn } from '../../api/commands.js';
import { type Hits, type Index, PAGE_ROWS, type Query, readHits } from '../../api/search.js';
import type { Page } from '../../frame/page.js';
import { button, go } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { isPlain, spell } from '../../parts/keynames.js';
import { pager } from '../../parts/paging.js';
import { blank, bones, table } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { indexLink, readQuery } from './links.js';
import { documentValue, hashValue, keyAnchor } from './values.js';

export interface QueryPanel {
  /** Runs the query in the address, if it or the index has changed. */
  follow(index: Index | undefined): void;
  render(index: Index): Child;
}

const EXAMPLES: Readonly<Record<string, string>> = { TEXT: 'word', TAG: '{value}', NUMERIC: '[0 100]' };

export function queryPanel(page: Page): QueryPanel {
  let typed = '';
  let followed = { address: '', index: '' };
  let running: AbortController | null = null;
  let outcome: { readonly query: Query; readonly hits: Hits } | { readonly failure: unknown } | null = null;

  function follow(index: Index | undefined): void {
    const previous = followed;
    const identity = [index?.name, index?.isJson, index?.fields, index?.progress === null];
    followed = { address: page.ask.toString(), index: JSON.stringify(identity) };
    if (followed.address !== previous.address) typed = readQuery(page.ask).text;
    if (followed.index !== previous.index) outcome = null;
    if (followed.address !== previous.address || followed.index !== previous.index) void run(index);
  }

  async function run(index: Index | undefined): Promise<void> {
    running?.abort();
    running = null;
    if (index?.progress !== null) return;
    running = new AbortController();
    const [query, signal] = [readQuery(page.ask), AbortSignal.any([page.end, running.signal])];
    page.redraw();
    const result = await readHits(index, query, signal).then((hits) => ({ query, hits }), (failure: unknown) => ({ failure }));
    if (signal.aborted) return;
    [outcome, running] = [result, null];
    page.redraw();
  }

  function results(index: Index): Child {
    if (index.progress !== null) return blank('wait', 'The index is being built', 'The query runs as soon as it is ready.');
    if (outcome === null) return bones(3);
    return 'failure' in outcome
      ? h('div', { role: 'alert' }, unread('The query failed', outcome.failure, () => void run(index)))
      : hitTable(index, outcome.query, outcome.hits);
  }

  function render(index: Index): Child {
    const onsubmit = (event: Event): void => {
      event.preventDefault();
      const address = indexLink(index.name, { text: typed, offset: 0 });
      if (address === location.hash) void run(index);
      else location.hash = address;
    };
    return h('section.panel',
      h('form.row.in', { onsubmit },
        h('div.seek', icon('search'), plainInput('search-query', typed, (text) => { typed = text; },
          { type: 'search', placeholder: placeholder(index), 'aria-label': 'Query', 'data-search': true })),
        button('Run', { type: 'submit', kind: 'primary', 'aria-busy': String(running !== null) })),
      results(index));
  }

  return { follow, render };
}

/** In a query, ASCII punctuation and spaces end a name unless they are escaped. */
const escapeName = (name: string): string => name.replace(/[^\w\P{ASCII}]/gu, '\\$&');

function placeholder({ fields }: Index): string {
  const clauses = fields.filter(({ name, type }) => type in EXAMPLES && isPlain(name)).slice(0, 3)
    .map(({ name, type }) => `@${escapeName(spell(name))}:${EXAMPLES[type]}`);
  return `Query, such as ${clauses.join(' ') || '*'}`;
}

function hitTable({ name, fields, isJson }: Index, { text, offset }: Query, { total, rows }: Hits): Child {
  if (total === 0) return blank('search', text ? 'No keys match this query' : 'This index has no keys');
  if (rows.length === 0) return blank('search', 'No more results', null, go('First page', indexLink(name, { text, offset: 0 })));
  const show = isJson ? documentValue : hashValue;
  const turn = (isForward: boolean): void => {
    location.hash = indexLink(name, { text, offset: Math.max(0, offset + (isForward ? PAGE_ROWS : -PAGE_ROWS)) });
  };
  return [
    table(['Key', ...fields.map((field) => spell(field.name))],
      rows.map(({ key, values }) => h('tr', h('td.long', keyAnchor(key)),
        fields.map((field) => h('td.long', values.has(field.name) && show(field, nameIn(values.get(field.name))))))),
      { 'aria-label': 'Results' }),
    pager('result', { before: offset, shown: rows.length, total, turn }),
  ];
}
