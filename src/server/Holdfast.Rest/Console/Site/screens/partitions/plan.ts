// What a replica's move or another leader means, before it is asked for.
import type { NodeBody, PartitionBody } from '../../api/cluster.js';
import { moveLeader, moveReplica } from '../../api/placement.js';
import type { Cluster } from '../../cluster/cluster.js';
import { refresh } from '../../cluster/live.js';
import { link, type Page } from '../../frame/page.js';
import { button, go } from '../../parts/buttons.js';
import { acts, type Live } from '../../parts/dialogs.js';
import { field } from '../../parts/fields.js';
import { attempt, inset } from '../../parts/failures.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { bytes, plural } from '../../view/text.js';

const good = (text: string): Child => h('li', icon('ok'), h('span', text));
const warn = (text: Child): Child => h('li.warn', icon('warn'), h('span', text));
const close = (live: Live): Child => button('Close', { onclick: live.close });

/** Both wishes are refused while moves are paused. */
const paused = (live: Live): Child => [inset('warn', 'Moves are paused. Resume them first.'), acts(close(live))];

export function lead(page: Page, id: number, to: number, live: Live): () => Child {
  const run = async (): Promise<void> => {
    live.close();
    if (await attempt(`Make node ${to} the leader of partition ${id}`,
      () => moveLeader(id, to))) toast(`Node ${to} will lead partition ${id} in a few seconds`);
    await refresh();
  };
  return () => {
    const partition = page.cluster.partition(id);
    if (!partition?.replicas.some((replica) => replica.node === to)) return [inset('bad', `Node ${to} has no replica of partition ${id}.`), acts(close(live))];
    if (page.cluster.placement.paused) return paused(live);
    const what = partition.leader === null ? `Partition ${id} has no leader now.`
      : `Node ${partition.leader} will transfer the leadership of partition ${id} to node ${to}.`;
    return [
      h('p', h('b', what), ' Nothing has started yet.'),
      h('ul.fine', good('No data is copied. Reads and writes pause briefly but don’t fail.'),
        good(`Node ${to} stays the preferred leader, even after restarts, `
          + 'until you choose another node or the cluster’s set of nodes changes.')),
      acts(button('Cancel', { onclick: live.close }), button(`Make node ${to} leader`, { kind: 'primary', onclick: () => void run() })),
    ];
  };
}

export function move(page: Page, id: number, from: number, live: Live): () => Child {
  let wanted: number | null = null;
  const run = async (to: number): Promise<void> => {
    live.close();
    if (await attempt(`Move partition ${id} to node ${to}`, () => moveReplica(id, from, to))) toast(
      `Moving partition ${id} from node ${from} to node ${to}`);
    await refresh();
  };
  const choose = (event: Event): void => {
    wanted = Number((event.currentTarget as HTMLSelectElement).value);
    live.draw();
  };
  return () => {
    const { cluster } = page;
    const partition = cluster.partition(id);
    if (!partition?.replicas.some((replica) => replica.node === from)) return [inset('bad', `Node ${from} has no replica of partition ${id}.`), acts(close(live))];
    if (cluster.placement.paused) return paused(live);
    const free = cluster.nodes.filter((node) => node.state === 'up' && !partition.replicas.some((replica) => replica.node === node.id));
    const to = free.find((node) => node.id === wanted) ?? free[0];
    if (!to) return nowhere(partition, live);
    return [
      field('To', h('select', { id: 'move-to', value: to.id, autofocus: true, onchange: choose }, free.map((node) => h('option', { value: node.id }, nameOf(node))))),
      h('p', h('b', `${bytes(partition.bytes)} in ${plural(partition.keys, 'key')} will move from node ${from} to `
        + `node ${to.id}.`), ' Nothing has started yet.'),
      consequences(cluster, partition, from, to),
      acts(button('Cancel', { onclick: live.close }), button(`Move it to node ${to.id}`, { kind: 'primary', onclick: () => void run(to.id) })),
    ];
  };
}

const nameOf = (node: NodeBody): string => `Node ${node.id}, ${node.address}${node.zone ? `, zone ${node.zone}` : ''}: ${plural(node.replicas, 'replica')}`;

const nowhere = (partition: PartitionBody, live: Live): Child => [
  inset('bad', h('span', h('b',
    'Not possible now. '), `Every available node already has a replica of partition ${partition.id}. Add a node first.`)),
  acts(close(live), go('Add a node…', link('nodes', { plan: 'add' }), { kind: 'primary' })),
];

function consequences(cluster: Cluster, partition: PartitionBody, from: number, to: NodeBody): Child {
  const staying = partition.replicas.filter((replica) => replica.node !== from);
  const silent = staying.filter((replica) => replica.state === 'down').map((replica) => replica.node);
  const isFromDown = partition.replicas.some((replica) => replica.node === from && replica.state === 'down');
  const shared = to.zone !== null && staying.find((replica) => cluster.node(replica.node)?.zone === to.zone);
  return h('ul.fine',
    isFromDown ? warn(`Node ${from} is down: the partition is missing a replica until the move is complete.`)
      : good('The new replica is complete before the old one is removed. Reads and writes continue.'),
    partition.leader === from && good('Leadership of the partition is transferred during the move.'),
    !isFromDown && silent.map((node) => warn(`Node ${node} is down: the move waits until it is back.`)),
    shared && warn(`Node ${shared.node} is also in zone ${to.zone}. If that zone fails, the partition loses two replicas.`));
}
