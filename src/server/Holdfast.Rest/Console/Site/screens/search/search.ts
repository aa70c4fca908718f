// Search: list the indexes, and query one of them.
import { type Index, readIndexes } from '../../api/search.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { go } from '../../parts/buttons.js';
import { explain, refusal, unread } from '../../parts/failures.js';
import { spell } from '../../parts/keynames.js';
import { blank, bones, head } from '../../parts/panels.js';
import { poll } from '../../parts/polling.js';
import { type Child, h } from '../../view/elements.js';
import { indexTable, schemaPanel, summary } from './indexes.js';
import { readIndexName } from './links.js';
import { queryPanel } from './query.js';

export function search(page: Page): Screen {
  let indexes: readonly Index[] = [];
  const selected = (): Index | undefined => indexes.find(({ name }) => name === readIndexName(page.ask));
  const query = queryPanel(page);
  const polled = poll(page, readIndexes, (found) => {
    indexes = found;
    query.follow(selected());
  });

  function list(): Child {
    const { isLoaded, failure, refresh } = polled;
    if (!isLoaded) return failure === null ? bones() : unread('Could not list the indexes', failure, refresh);
    if (page.ask.has('index')) return blank('search', 'There is no such index', null, go('All indexes', link('search')));
    return indexes.length > 0 ? indexTable(indexes) : blank('search', 'No indexes',
      'An index is listed if you may read all its keys. To create one, try `FT.CREATE products PREFIX 1 product: SCHEMA title TEXT`.',
      go('Open the command line', link('commands')));
  }

  function render(): Child {
    const index = selected();
    return h('div.page.search',
      index ? head(`Index ${spell(index.name)}`, null, go('All indexes', link('search'), { mark: 'back' }))
        : head('Search', 'The indexes of hashes and JSON documents. Open one to query it.'),
      index ? [summary(index), query.render(index), schemaPanel(index)] : h('section.panel', list()),
      polled.isLoaded && polled.failure !== null && refusal('Could not refresh the indexes.', explain(polled.failure)));
  }

  return { render, moved: () => query.follow(selected()) };
}
