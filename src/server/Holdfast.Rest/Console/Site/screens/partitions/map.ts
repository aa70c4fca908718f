// Who leads and who holds each partition, at a glance.
import type { PartitionBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { WORDS, cell, doneOf, kindOf } from '../../parts/cells.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { render } from '../../view/render.js';

/** Up to that many each column has its number. */
const MOST_NAMED = 32;
const NAMED_EVERY = 8;
const BANDS = [128, 64, 32, 16, 8];
const NARROW = 560;

/** What each place shows. */
const drawn = new WeakMap<HTMLElement, string>();

/** How many columns stand side by side. Wide clusters wrap into bands, so that a cell never gets too small to hit. */
function columnsIn(count: number, width: number): number {
  const isNamed = count <= MOST_NAMED;
  const room = width - (width < NARROW ? 64 : 120);
  return isNamed && room / count >= 24 ? count : BANDS.find((columns) => room / columns >= (isNamed ? 24 : 13)) ?? 8;
}

/** Draws the map in a place of its own: it may have ten thousand cells, so it is drawn again only when one of them has changed. */
export function drawMap(place: HTMLElement, cluster: Cluster, chosen: number): void {
  const columns = columnsIn(cluster.partitions.length, place.clientWidth);
  const shown = [columns, ...cluster.nodes.map((node) => `${node.id} ${node.state} ${node.zone}`), ...cluster.partitions.map((partition) => look(cluster, partition))].join();
  if (drawn.get(place) !== shown) render(place, bands(cluster, columns));
  drawn.set(place, shown);
  for (const old of place.querySelectorAll<HTMLElement>('[aria-pressed="true"]')) press(old, false);
  const column = place.querySelector<HTMLElement>(`[data-partition="${chosen}"]`);
  if (column) press(column, true);
}

const look = (cluster: Cluster, partition: PartitionBody): string => partition.replicas.map(({ node }) => {
  const kind = kindOf(partition, node);
  return `${node}${kind}${kind === 'move' ? doneOf(cluster, partition.id, node) : ''}`;
}).join(' ') + (partition.leader === null ? '!' : '');

/** Tab leads to the chosen column, arrows from there to the others. */
function press(column: HTMLElement, isChosen: boolean): void {
  column.setAttribute('aria-pressed', String(isChosen));
  column.tabIndex = isChosen ? 0 : -1;
}

function bands(cluster: Cluster, columns: number): Child {
  const { partitions } = cluster;
  const isNamed = partitions.length <= MOST_NAMED;
  const rows = Array.from({ length: Math.ceil(partitions.length / columns) }, (_, at) => partitions.slice(at * columns, (at + 1) * columns));
  return rows.map((band, at) => h('div.band', { class: !isNamed && 'dense' },
    h('div.names', { 'aria-hidden': 'true' }, h('span'), cluster.nodes.map((node) => h('span', { class: node.state === 'down' && 'bad' },
      node.state === 'down' && icon('bad'), `Node ${node.id}`, node.zone && h('small.dim', node.zone)))),
    h('div.cols', { role: 'group', 'aria-label': `Partitions ${band[0]?.id} to ${band.at(-1)?.id}` }, band.map((partition) => column(cluster, partition, isNamed)),
      // The last band's columns are as wide as those above.
      at > 0 && Array.from({ length: columns - band.length }, () => h('span')))));
}

/** One column is one button. */
function column(cluster: Cluster, partition: PartitionBody, isNamed: boolean): HTMLElement {
  const { id, leader } = partition;
  const title = `Partition ${id}`;
  return h('button', { type: 'button', class: leader === null && 'bad', 'data-partition': id, tabindex: -1, 'aria-pressed': 'false', 'aria-label': describe(partition), title },
    h('b', isNamed || id % NAMED_EVERY === 0 || leader === null ? id : '\u00a0'), cluster.nodes.map((node) => cell(cluster, partition, node.id)));
}

function describe(partition: PartitionBody): string {
  const parts = partition.replicas.map((replica) => `node ${replica.node} ${WORDS[kindOf(partition, replica.node)]}`);
  return `Partition ${partition.id}: ${partition.leader === null ? 'no leader, ' : ''}${parts.join(', ')}`;
}

/** The partition whose column was hit. */
export function partitionAt(event: Event): number | null {
  const id = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-partition]')?.dataset.partition : undefined;
  return id === undefined ? null : Number(id);
}

export function stepInMap(event: KeyboardEvent): void {
  const from = partitionAt(event);
  const place = event.currentTarget as HTMLElement;
  const columns = place.querySelector('.cols')?.childElementCount ?? 1;
  const by = { ArrowRight: 1, ArrowLeft: -1, ArrowDown: columns, ArrowUp: -columns }[event.key];
  if (by === undefined || from === null) return;
  event.preventDefault();
  place.querySelector<HTMLElement>(`[data-partition="${from + by}"]`)?.focus();
}
