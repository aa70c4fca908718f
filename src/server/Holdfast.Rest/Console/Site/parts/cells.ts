// Who leads and who holds which partition. Rows are nodes, columns partitions: the same cells on each screen.
import type { PartitionBody } from '../api/cluster.js';
import type { Cluster } from '../cluster/cluster.js';
import { h, type Child } from '../view/elements.js';

/** Solid leads, pale follows, striped is behind, filling is copied, struck out is lost. */
export type CellKind = 'lead' | 'copy' | 'late' | 'move' | 'gone' | 'none';

export const WORDS: Readonly<Record<CellKind, string>> = {
  lead: 'leads', copy: 'holds a replica', late: 'is behind', gone: 'lost its replica', move: 'receives a copy', none: '',
};

export function kindOf(partition: PartitionBody, node: number): CellKind {
  const replica = partition.replicas.find((one) => one.node === node);
  if (!replica) return 'none';
  if (replica.state === 'down' || replica.state === 'quarantined') return 'gone';
  if (replica.role === 'learner') return 'move';
  if (replica.state === 'catching-up') return 'late';
  return partition.leader === node ? 'lead' : 'copy';
}

/** How much of a copy is there, by the state of its move. */
export function doneOf(cluster: Cluster, partition: number, node: number): number {
  const move = cluster.placement.moves.find((one) => one.partition === partition && one.to === node);
  return (move?.percent ?? 0) / 100;
}

export function cell(cluster: Cluster, partition: PartitionBody, node: number): HTMLElement {
  const kind = kindOf(partition, node);
  return h('span.cell', { class: kind, style: kind === 'move' ? { '--v': `${doneOf(cluster, partition.id, node) * 100}%` } : {} });
}

/** One node's partitions in a row of a table: cells while one can tell them apart, and else their shares. */
export function strip(cluster: Cluster, node: number): HTMLElement {
  const held = cluster.heldBy(node);
  const leads = cluster.partitions.filter((partition) => partition.leader === node).length;
  const label = { role: 'img', 'aria-label': `Leads ${leads}, holds ${held.length} of ${cluster.partitions.length}` };
  if (!cluster.isLarge) return h('span.slots', label, cluster.partitions.map((partition) => cell(cluster, partition, node)));
  const most = Math.max(1, ...cluster.nodes.map((one) => cluster.heldBy(one.id).length));
  const kinds: readonly CellKind[] = ['lead', 'copy', 'late', 'move', 'gone'];
  return h('span.shares', label, kinds.map((kind) => {
    const count = held.filter((partition) => kindOf(partition, node) === kind).length;
    return count > 0 && h('span.cell', { class: kind, style: { width: `${count / most * 100}%` } });
  }));
}

export function legend(cluster: Cluster): Child {
  const shown = new Set(cluster.partitions.flatMap((partition) => partition.replicas.map((replica) => kindOf(partition, replica.node))));
  const differs = cluster.partitions.some((partition) => partition.replicas.some((replica) => replica.state === 'quarantined'));
  const item = (kind: CellKind, text: string, style = {}): Child => shown.has(kind) && h('span', h('span.cell', { class: kind, style }), text);
  return h('span.legend', item('lead', 'leader'), item('copy', 'replica'),
    item('late', cluster.loading.length > 0 ? 'loading or behind' : 'behind'), item('move', 'being copied', { '--v': '45%' }),
    item('gone', differs ? 'down or differing' : 'down'));
}
