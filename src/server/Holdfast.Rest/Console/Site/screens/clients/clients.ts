// The Redis connections of the whole cluster.
import { disconnect, readClients, type Client } from '../../api/clients.js';
import type { Page, Screen } from '../../frame/page.js';
import { locked, may } from '../../frame/rights.js';
import { button, choice } from '../../parts/buttons.js';
import { acts, dialog } from '../../parts/dialogs.js';
import { attempt, explain, refusal, unread } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { blank, bones, head } from '../../parts/panels.js';
import { poll } from '../../parts/polling.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { num, plural } from '../../view/text.js';
import { clientTable, FIRST_ORDER, rowOf, sorted, type Order, type Row } from './table.js';

const PAGE_ROWS = 100;
/** By their flag in CLIENT LIST. */
const KINDS: readonly (readonly [string, string])[] = [['', 'All'], ['b', 'Blocked'], ['P', 'Subscribers'], ['O', 'Monitors']];

export function clients(page: Page): Screen {
  let all: readonly Row[] = [];
  let matching: readonly Row[] = [];
  let wanted = '';
  let flag = '';
  let order = FIRST_ORDER;
  let first = 0;

  const select = (): void => {
    matching = all.filter((row) => row.client.flags.includes(flag) && row.searched.includes(wanted));
    first = Math.max(0, Math.min(first, (Math.ceil(matching.length / PAGE_ROWS) - 1) * PAGE_ROWS));
  };
  const show = (from: number): void => {
    first = from;
    select();
    page.redraw();
  };
  const list = poll(page, (signal) => readClients({ signal }), (found) => {
    all = sorted(found.map((client) => rowOf(client, page.cluster)), order);
    select();
  });
  const search = (text: string): void => {
    wanted = text.trim().toLowerCase();
    show(0);
  };
  const choose = (next: string): void => {
    flag = next;
    show(0);
  };
  const sort = (next: Order): void => {
    order = next;
    all = sorted(all, order);
    show(0);
  };
  const remove = async (client: Client): Promise<void> => {
    toast(await disconnect(client) ? `Disconnected ${client.address}` : `${client.address} was no longer connected`);
    list.refresh();
  };
  const confirm = ({ client, user }: Row): void => void dialog(`Disconnect ${client.name || client.address}?`, (close) => [
    h('p', 'The connection from ', h('code', client.address), ', logged in as ', h('code', user), ', is closed immediately. ',
      'Commands that it has already sent may still take effect. Most clients reconnect by themselves.'),
    acts(button('Cancel', { onclick: close, autofocus: true }),
      button('Disconnect', { kind: 'danger', onclick: () => { close(); void attempt('Disconnect', () => remove(client)); } })),
  ]);

  const tools = (): Child => h('header',
    h('div.seek', icon('search'), plainInput('clients-search', '', search,
      { type: 'search', 'data-search': true, placeholder: 'Address, name, user, node…', 'aria-label': 'Search the clients' }),
    h('kbd', '/')),
    choice('Kind', KINDS, flag, choose),
    list.isLoaded && h('span.push.dim.num',
      `${matching.length < all.length ? `${num(matching.length)} of ` : ''}${plural(all.length, 'client')}`));

  const pages = (): Child => matching.length > PAGE_ROWS && h('div.in.row.pages',
    h('span.dim.num', `${num(first + 1)} to ${num(Math.min(first + PAGE_ROWS, matching.length))} of ${num(matching.length)}`),
    button('Previous', { kind: 'small push', disabled: first === 0, onclick: () => show(first - PAGE_ROWS) }),
    button('Next', { kind: 'small', disabled: first + PAGE_ROWS >= matching.length, onclick: () => show(first + PAGE_ROWS) }));

  function body(): Child {
    if (!list.isLoaded) return list.failure === null ? bones(6) : unread('The clients could not be listed', list.failure, list.refresh);
    const stale = list.failure !== null && h('div.in', refusal('This list is out of date.', explain(list.failure)));
    if (all.length === 0) return [stale, blank('clients', 'No Redis clients are connected')];
    if (matching.length === 0) return [stale, blank('search', 'No clients match')];
    const rows = matching.slice(first, first + PAGE_ROWS);
    return [stale, clientTable(rows, order, sort, may(page.session, 'disconnect') ? confirm : null), pages()];
  }

  return {
    render: () => h('div.page',
      head('Clients', 'The Redis connections of all reachable nodes and proxies. Connections of the .NET client are not listed.',
        !may(page.session, 'disconnect') && locked(page.session, 'disconnect clients')),
      h('section.panel', tools(), body())),
  };
}
