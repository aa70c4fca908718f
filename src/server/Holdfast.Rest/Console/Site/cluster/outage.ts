// What nodes that are down mean for the partitions, and which of them to start first.
import type { PartitionBody } from '../api/cluster.js';
import { list, plural } from '../view/text.js';
import { goodReplicas, type Cluster } from './cluster.js';

const MOST_NAMED = 4;

const isDown = (cluster: Cluster, node: number): boolean => cluster.node(node)?.state === 'down';
const votersOf = (partition: PartitionBody): readonly number[] => partition.replicas.filter((replica) => replica.role !== 'learner').map((replica) => replica.node);

/** Whether a partition can have a leader once these nodes run again. */
function worksWith(cluster: Cluster, partition: PartitionBody, started: readonly number[]): boolean {
  const voters = votersOf(partition);
  return voters.filter((node) => !isDown(cluster, node) || started.includes(node)).length > voters.length / 2;
}

/** `Partition 4 has` or `3 partitions have`. */
export function partitionsStopped(cluster: Cluster): string {
  const ids = cluster.withoutLeader.map((partition) => partition.id);
  if (ids.length === 1) return `Partition ${ids[0]} has`;
  if (ids.length === cluster.partitions.length) return `All ${ids.length} partitions have`;
  return ids.length <= MOST_NAMED ? `Partitions ${list(ids.map(String))} have` : `${ids.length} partitions have`;
}

/** The fewest nodes that bring all partitions back, in a sentence; null where no node is missing for it. */
export function startFirst(cluster: Cluster): string | null {
  const stopped = cluster.withoutLeader.filter((partition) => !worksWith(cluster, partition, []));
  if (stopped.length === 0) return null;
  const missing = [...new Set(stopped.flatMap(votersOf))].filter((node) => isDown(cluster, node)).sort((a, b) => a - b);
  const enough = missing.filter((node) => stopped.every((partition) => worksWith(cluster, partition, [node])));
  const names = (nodes: readonly number[], word = ' and '): string => list(nodes.map((node) => `node ${node}`)).replace(' and ', word);
  return enough.length === 0 ? `Start ${names(missing)}.` : enough.length === 1 ? `Start ${names(enough)} first.`
    : `Start ${names(enough, ' or ')}. Any one of these nodes is enough.`;
}

/** `node 2 is loading its data from disk`; null if no node is. */
export function loadingText({ loading }: Cluster): string | null {
  if (loading.length === 0) return null;
  const ids = list(loading.map((node) => String(node.id)));
  return loading.length === 1 ? `node ${ids} is loading its data from disk` : `nodes ${ids} are loading their data from disk`;
}

/** What to do about partitions without a leader; null if they only need an election. */
export function remedy(cluster: Cluster): string | null {
  const loading = loadingText(cluster);
  return startFirst(cluster) ?? (loading && `Wait: ${loading}.`);
}

/** Why writes are refused, somewhere at least; null while they are taken. */
export function refusal(cluster: Cluster): string | null {
  const nodesWith = (code: string): readonly string[] => cluster.problems.filter((problem) => problem.code === code).map((problem) => `node ${problem.node}`);
  const memory = nodesWith('memory-full');
  const disk = nodesWith('disk-full');
  return list([
    ...(memory.length > 0 ? [`${list(memory)} ${memory.length === 1 ? 'is at its' : 'are at their'} memory limit`] : []),
    ...(disk.length > 0 ? [`the ${disk.length === 1 ? 'disk' : 'disks'} of ${list(disk)} ${disk.length === 1 ? 'is' : 'are'} full`] : []),
  ]) || null;
}

/** What is amiss while a node is down. */
export function lossOf(cluster: Cluster, node: number): string {
  const held = cluster.heldBy(node);
  if (held.length === 0) return 'It held no data.';
  const stopped = held.filter((partition) => partition.leader === null).length;
  const running = held.filter((partition) => partition.leader !== null);
  const needed = Math.floor(cluster.about.replicas / 2) + 1;
  const atLimit = running.filter((partition) => goodReplicas(partition) <= needed).length;
  const first = stopped > 0 ? `${plural(stopped, 'of its partitions has', 'of its partitions have')} no leader.`
    : cluster.withoutLeader.length > 0 ? '' : refusal(cluster) ? 'Every key can still be read.' : 'Every key can still be read and written.';
  const short = running.length > 0 ? `${plural(running.length, 'partition is', 'partitions are')} missing a replica` : '';
  const risk = atLimit === 0 ? '' : atLimit === running.length ? (atLimit === 1
    ? ', and becomes unavailable if it loses another replica'
    : '; each becomes unavailable if it loses another replica')
    : `, and ${atLimit} of them ${atLimit === 1 ? 'becomes' : 'become'} unavailable if another replica is lost`;
  return [first, short && `${short}${risk}.`].filter(Boolean).join(' ');
}

/** Where the replicas of a node that is down go by themselves. */
export function whatMoves(cluster: Cluster, node: number): string {
  const { moves, paused, stopped } = cluster.placement;
  const rebuilt = moves.filter((move) => move.from === node && move.reason === 'repair' && move.stage !== 'impossible').length;
  if (cluster.heldBy(node).length === 0) return '';
  if (paused) return 'Its replicas are not being rebuilt because moves are paused.';
  if (stopped) return `Its replicas are not rebuilt elsewhere while ${stopped}.`;
  if (rebuilt > 0) return `Its replicas are being rebuilt on other nodes (${rebuilt} remaining).`;
  const others = cluster.nodes.filter((one) => one.state === 'up').length;
  return others < cluster.about.replicas ? 'Its replicas can’t be rebuilt elsewhere because too few nodes are up.'
    : 'Its replicas are rebuilt on other nodes after the `--dead-after` delay (10 minutes by default).';
}
