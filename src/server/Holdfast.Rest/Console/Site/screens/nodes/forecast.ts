// What a plan means for each node, and what stays true meanwhile.
import type { MoveBody, NodeBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { bytes, list, num, plural } from '../../view/text.js';

/** docs/operations/sizing.md: a disk has room for three times the data, and 2 GiB. */
const ROOM_PER_BYTE = 3;
const ROOM_BESIDE = 2 * 2 ** 30;
const MOST_NAMED = 4;

interface Share {
  readonly id: number;
  /** Undefined while it has yet to join. */
  readonly node: NodeBody | undefined;
  readonly now: number;
  readonly then: number;
  readonly gets: number;
}

const sizeOf = (cluster: Cluster, moves: readonly MoveBody[]): number =>
  moves.reduce((sum, move) => sum + (cluster.partition(move.partition)?.bytes ?? 0), 0);

function shares(cluster: Cluster, plan: readonly MoveBody[]): readonly Share[] {
  const ids = new Set(plan.flatMap((move) => [move.from, move.to]).filter((id) => id !== null));
  return [...ids].sort((a, b) => a - b).map((id) => {
    const now = cluster.heldBy(id).length;
    const gets = plan.filter((move) => move.to === id);
    return { id, node: cluster.node(id), now, then: now + gets.length - plan.filter((move) => move.from === id).length, gets: sizeOf(cluster, gets) };
  });
}

/** One sentence: how much goes where. */
export function summary(cluster: Cluster, plan: readonly MoveBody[]): string {
  const copies = plan.filter((move) => move.to !== null);
  if (plan.length === 0) return 'No replicas need to move.';
  if (copies.length === 0) return `No data needs to be copied. ${plural(plan.length, 'replica')} will be dropped.`;
  const ids = [...new Set(copies.map((move) => move.to))].sort();
  const to = ids.length > MOST_NAMED ? `${ids.length} nodes` : list(ids.map((id) => `node ${id}`));
  return `${plural(copies.length, 'replica moves', 'replicas move')} to ${to}: ${bytes(sizeOf(cluster, copies))} to copy.`;
}

/** Describes the failures that a number of replicas tolerates. */
export const redundancy = (replicas: number): string => (replicas === 1
  ? 'Every partition will have a single replica. A key is unavailable while its node is down, and is lost if that node’s disk fails.'
  : `Every partition will have ${replicas} replicas, and stays available while ${Math.floor(replicas / 2) + 1} of its replicas are up.`);

export function forecast(cluster: Cluster, plan: readonly MoveBody[]): Child {
  if (plan.length === 0) return null;
  const rows = shares(cluster, plan).map(({ id, node, now, then, gets }) => h('tr', { key: `share-${id}` },
    h('td', `Node ${id}${node ? '' : ', new'}`), h('td.r', num(now)), h('td.r', h('b', num(then))), h('td.r', gets > 0 ? bytes(gets) : ''),
    h('td.r.desk', node && node.state !== 'down' ? bytes(node.disk.free_bytes) : h('span.dim', 'unknown'))));
  return h('div.panel', table(['Node', ['Replicas now', 'r'], ['After', 'r'], ['Receives', 'r'], ['Disk free now', 'r desk']], rows));
}

export const good = (text: Child): Child => h('li', icon('ok'), h('span', text));
export const warn = (text: Child): Child => h('li.warn', icon('warn'), h('span', text));

/** What stays true while it runs, and what doesn't. `leaving` is the node that gives up its replicas. */
export function promises(cluster: Cluster, plan: readonly MoveBody[], leaving?: NodeBody): Child {
  const isDeaf = cluster.problems.some(({ code }) => code === 'no-majority' || code === 'no-system-leader');
  const deaf = isDeaf && warn('The cluster has no quorum, so it can’t record this change. Start the nodes that are down first.');
  if (plan.length === 0) return deaf && h('ul.fine', deaf);
  const fewer = plan.some((move) => move.to === null);
  const isDown = leaving?.state === 'down';
  return h('ul.fine', deaf,
    isDown && warn(`Node ${leaving.id} is down: its partitions are missing a replica `
      + `until ${plural(plan.length, 'replica is', 'replicas are')} rebuilt from the other nodes.`),
    !isDown && !fewer && good('No partition loses redundancy: each new replica is complete before the old one is removed.'),
    good(plan.some((move) => move.to !== null)
      ? 'Each node receives at most two replicas at a time. Clients can keep reading and writing.'
      : 'Clients can keep reading and writing.'),
    silence(cluster, plan, leaving), tightness(cluster, plan), leaving && zoneLeft(cluster, leaving),
    cluster.placement.paused && warn('Moves are paused: none starts until you resume them.'));
}

/** A live replica goes only when all that stay are live, too. */
function silence(cluster: Cluster, plan: readonly MoveBody[], leaving?: NodeBody): Child {
  const down = cluster.nodes.filter((node) => node.state === 'down' && node.id !== leaving?.id);
  return down.map((node) => {
    const held = plan.filter((move) => move.to === node.id
      || cluster.partition(move.partition)?.replicas.some((replica) => replica.node === node.id && move.from !== node.id));
    return held.length > 0 && warn(`Node ${node.id} is down: ${held.length === plan.length ? 'nothing moves' : `${held.length} of ${plan.length} moves wait`} until it is back.`);
  });
}

const tightness = (cluster: Cluster, plan: readonly MoveBody[]): Child => shares(cluster, plan)
  .filter(({ node, gets }) => node && node.state !== 'down' && gets > 0 && node.disk.free_bytes < gets * ROOM_PER_BYTE + ROOM_BESIDE)
  .map(({ id, node, gets }) => warn(
    `Node ${id} will receive ${bytes(gets)} but has only ${bytes(node?.disk.free_bytes ?? 0)} of free disk space. `
      + `It should have at least ${bytes(gets * ROOM_PER_BYTE + ROOM_BESIDE)} free.`));

function zoneLeft(cluster: Cluster, leaving: NodeBody): Child {
  if (leaving.zone === null) return null;
  const left = cluster.nodes.filter((node) => node.zone === leaving.zone && node.id !== leaving.id && node.state !== 'draining').length;
  return left === 0 && warn(
    `Zone ${leaving.zone} will have no nodes left, so the replicas will be spread over ${plural(cluster.zones.length - 1, 'zone')}.`);
}
