import type { Client } from '../../api/clients.js';
import { keyOf } from '../../api/key.js';
import type { Cluster } from '../../cluster/cluster.js';
import { button } from '../../parts/buttons.js';
import { spell } from '../../parts/keynames.js';
import { badge } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { bytes, plural, span } from '../../view/text.js';

export interface Row {
  readonly client: Client;
  readonly user: string;
  readonly node: string;
  /** The text that a search looks in, in lower case. */
  readonly searched: string;
}

interface Column {
  readonly name: string;
  readonly kind: string;
  readonly value: (row: Row) => string | number;
  readonly cell: (row: Row) => Child;
}

export interface Order {
  readonly column: Column;
  readonly isDescending: boolean;
}

const STATES: Readonly<Record<string, string>> = { b: 'blocked', x: 'in a transaction', O: 'monitor', t: 'tracking' };

const clipped = (text: string): Child => h('div.clip', { title: text }, text);

const CLIENT: Column = {
  name: 'Client',
  kind: '',
  value: ({ client }) => client.name || client.address,
  cell: ({ client: { name, address } }) => (name ? [h('b', clipped(name)), h('small.mono', address)] : h('div.clip.mono', address)),
};

const COLUMNS: readonly Column[] = [
  CLIENT,
  { name: 'User', kind: 'desk', value: ({ user }) => user, cell: ({ user }) => clipped(user) },
  { name: 'Connected to', kind: 'desk', value: ({ node }) => node, cell: ({ node }) => clipped(node) },
  { name: 'Library', kind: 'roomy', value: ({ client }) => client.library, cell: ({ client }) => clipped(client.library) },
  { name: 'Last command', kind: 'desk', value: ({ client }) => client.command, cell: ({ client }) => activity(client) },
  { name: 'Idle', kind: 'r', value: ({ client }) => client.idleSeconds, cell: ({ client }) => span(client.idleSeconds * 1000) },
  { name: 'Age', kind: 'r desk', value: ({ client }) => client.ageSeconds, cell: ({ client }) => span(client.ageSeconds * 1000) },
  { name: 'Buffered', kind: 'r roomy', value: ({ client }) => client.bufferedBytes, cell: ({ client }) => bytes(client.bufferedBytes) },
];

export const FIRST_ORDER: Order = { column: CLIENT, isDescending: false };

export function rowOf(client: Client, cluster: Cluster): Row {
  const id = cluster.nodes.find(({ address }) => address === client.server)?.id;
  const [user, node] = [spell(keyOf(client.user)), id === undefined ? client.server : `node ${id}`];
  const searched = [client.id, client.name, client.address, user, node, client.library, commandOf(client)];
  return { client, user, node, searched: searched.join(' ').toLowerCase() };
}

const collator = new Intl.Collator('en', { numeric: true });

export function sorted(rows: readonly Row[], { column, isDescending }: Order): readonly Row[] {
  const compare = (a: string | number, b: string | number): number =>
    (typeof a === 'number' ? a - Number(b) : collator.compare(a, String(b)));
  // Equal rows keep their places from one refresh to the next.
  return rows.toSorted((a, b) => compare(column.value(a), column.value(b)) * (isDescending ? -1 : 1)
    || Number(a.client.id) - Number(b.client.id));
}

export function clientTable(rows: readonly Row[], order: Order, sort: (order: Order) => void, remove: ((row: Row) => void) | null): Child {
  const header = (column: Column): HTMLElement => {
    const isSorted = column === order.column;
    // The largest numbers are the interesting ones.
    const next = { column, isDescending: isSorted ? !order.isDescending : column.kind.split(' ').includes('r') };
    return h('th', { scope: 'col', class: column.kind, 'aria-sort': isSorted && (order.isDescending ? 'descending' : 'ascending') },
      h('button', { type: 'button', onclick: () => sort(next) }, column.name, isSorted && icon('up')));
  };
  return h('div.scroll', { key: 'table' }, h('table.clients',
    h('thead', h('tr', COLUMNS.map(header), remove && h('th', { scope: 'col' }, h('span.hush', 'Actions')))),
    h('tbody', rows.map((row) => h('tr', { key: row.client.id },
      COLUMNS.map((column) => h('td', { class: column.kind }, column.cell(row))),
      remove && h('td.r', button('Disconnect…',
        { kind: 'small', 'data-row': true, 'aria-label': `Disconnect… ${row.client.address}`, onclick: () => remove(row) })))))));
}

const commandOf = ({ command }: Client): string => command.replace('|', ' ').toUpperCase();

const activity = (client: Client): Child => h('div.row', client.command ? h('code', commandOf(client)) : h('span.dim', 'none'),
  client.database > 0 && badge(`db ${client.database}`),
  client.subscriptions > 0 && badge(plural(client.subscriptions, 'subscription')),
  [...client.flags].map((flag) => STATES[flag] && badge(STATES[flag])));
