// One partition: who holds it, how they keep up, and what is in it.
import type { PartitionBody, ReplicaBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { link } from '../../frame/page.js';
import { menu, type MenuItem } from '../../parts/buttons.js';
import { doneOf } from '../../parts/cells.js';
import { ACTIONS, badge, panel, state, table, type Level } from '../../parts/panels.js';
import { inset } from '../../parts/failures.js';
import { h } from '../../view/elements.js';
import { bytes, clock, list, num, percent, span } from '../../view/text.js';

const STATES: Readonly<Record<ReplicaBody['state'], readonly [Level, string]>> = {
  ok: ['', 'up to date'], 'catching-up': ['warn', 'is behind'], quarantined: ['bad',
    'differs from the other replicas; not serving'], down: ['bad', 'node is down'],
};

export function detail(cluster: Cluster, partition: PartitionBody, mayChange: boolean): HTMLElement {
  const facts: readonly (readonly [string, string])[] = [
    ['Slots', rangesOf(partition)], ['Keys', num(partition.keys)], ['Size', bytes(partition.bytes)], ['Term', num(partition.term)],
  ];
  return panel(`Partition ${partition.id}`, {}, partition.leader === null && h('div.in', inset('bad', silence(cluster, partition))),
    table(['Node', 'Role', 'State', ['Entries behind', 'r desk'], ...(mayChange ? [ACTIONS] : [])],
      partition.replicas.map((replica) => row(cluster, partition, replica, mayChange))),
    h('div.in', h('dl.facts', facts.map(([name, value]) => h('div', h('dt', name), h('dd.num', value))))));
}

function rangesOf({ slots }: PartitionBody): string {
  const ranges = slots.flatMap((first, at) => (at % 2 === 0 ? `${first} to ${slots[at + 1]}` : []));
  return ranges.join(', ') || 'None: it is idle until a split';
}

function silence(cluster: Cluster, partition: PartitionBody): string {
  const since = cluster.problems.find((problem) => problem.code === 'no-leader')?.since;
  const down = partition.replicas.filter((replica) => replica.state === 'down').map((replica) => `node ${replica.node}`);
  const missing = Math.floor(partition.replicas.length / 2) + 1 - (partition.replicas.length - down.length);
  const isLoading = partition.replicas.some((replica) => cluster.isLoading(replica));
  const until = missing <= 0 ? `until its nodes ${isLoading ? 'have loaded it from disk' : 'elect one, which takes about a second'}`
    : missing === down.length ? `until ${list(down)} ${missing === 1 ? 'is' : 'are'} back`
    : missing === 1 ? `until ${down.join(' or ')} is back` : `until ${missing} of ${list(down)} are back`;
  return `No leader${since ? ` since ${clock(new Date(since))} (${span(Date.now() - Date.parse(since))})` : ''}. Its keys can’t be read or written ${until}.`;
}

function row(cluster: Cluster, partition: PartitionBody, replica: ReplicaBody, mayChange: boolean): HTMLElement {
  const zone = cluster.node(replica.node)?.zone;
  const isLeader = partition.leader === replica.node;
  const isCopied = replica.role === 'learner' && replica.state !== 'down';
  return h('tr', { key: `replica-${replica.node}` },
    h('td', h('a', { href: link('nodes', { node: replica.node }), 'data-row': true }, `Node ${replica.node}`), zone && [' ', h('small', `zone ${zone}`)]),
    h('td', isLeader ? badge('leader', 'ok') : replica.role === 'learner' ? 'non-voting replica' : 'replica'),
    h('td', isCopied ? [state('wait', 'being copied'), ` ${percent(doneOf(cluster, partition.id, replica.node))}`]
      : cluster.isLoading(replica) ? state('wait', 'loading from disk') : state(...STATES[replica.state])),
    h('td.r.desk', replica.state === 'down' || partition.leader === null ? h('span.dim', 'unknown') : num(replica.lag)),
    mayChange && h('td.r', menu(['Actions', h('span.hush', ` for the replica on node ${replica.node}`)], `replica-menu-${replica.node}`,
      actions(partition, replica, isLeader, isCopied))));
}

function actions({ id }: PartitionBody, { node, state: now }: ReplicaBody, isLeader: boolean, isCopied: boolean): readonly MenuItem[] {
  const open = (plan: string): void => { location.hash = link('partitions', { p: id, plan, node }); };
  return [
    ...(!isLeader && !isCopied && now === 'ok' ? [['Make leader…',
      'Make this node the preferred leader of the partition', () => open('lead')] as const] : []),
    ['Move…', 'Move this replica to another node', () => open('move')],
  ];
}
