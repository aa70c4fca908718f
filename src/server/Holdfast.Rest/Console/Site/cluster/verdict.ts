import { clock, plural } from '../view/text.js';
import { goodReplicas, type Cluster } from './cluster.js';
import type { Live } from './live.js';
import { loadingText, refusal, remedy } from './outage.js';

/** The sentence that stands on every screen. */
export interface Verdict {
  readonly level: 'ok' | 'warn' | 'bad';
  readonly word: string;
  readonly text: string;
  /** What that means, in a second sentence. */
  readonly more: string;
}

export function judge(cluster: Cluster, { silentSince, isUnconfirmed }: Live): Verdict {
  if (silentSince) {
    const text = cluster.nodes.length === 1
      ? 'this page can’t reach the only node'
      : `this page can’t reach any of the ${plural(cluster.nodes.length, 'node')}`;
    return { level: 'bad', word: 'Disconnected', text, more: 'The cluster may still be healthy. The data below is out of date.' };
  }

  if (cluster.partitions.length === 0) {
    return { level: 'warn', word: 'Forming', text: 'the nodes have not found each other yet',
      more: 'Each node’s log lists the nodes that it is still waiting for.' };
  }

  if (cluster.withoutLeader.length > 0) return outage(cluster);
  const full = refusal(cluster);
  if (full) return { level: 'bad', word: 'Writes refused', text: full, more: `Every key can be read, and deletes work. ${needs(cluster)}` };
  if (isUnconfirmed) {
    return { level: 'warn', word: 'Unknown', text: 'this page is waiting for the cluster’s current status',
      more: `The data below is from ${clock(cluster.heard)}.` };
  }

  if (cluster.missing.length > 0) return risk(cluster);
  const loading = loadingText(cluster);
  if (loading === null) return fine(cluster);
  const left = plural(cluster.loading.reduce((sum, node) => sum + (node.loading ?? 0), 0), 'replica');
  return { level: 'warn', word: 'Loading', text: `all keys are available, and ${loading}`,
    more: `${left} left to load. Don’t stop another node until this has finished.` };
}

const needs = ({ problems }: Cluster): string => (problems.length === 1
  ? '1 problem needs attention.'
  : `${problems.length} problems need attention.`);

const share = (some: number, all: number): string => (all === 1 ? '1 partition has' : `${some} of ${all} partitions have`);

function outage(cluster: Cluster): Verdict {
  const all = cluster.partitions.length;
  const without = cluster.withoutLeader.length;
  const text = without === all ? 'no key can be read or written'
    : `${all - without} of ${all} partitions work, ${without} ${without === 1 ? 'has' : 'have'} no leader`;
  return { level: 'bad', word: 'Outage', text, more: remedy(cluster) ?? 'The nodes are about to elect a leader.' };
}

function risk(cluster: Cluster): Verdict {
  const { missing: short, partitions, problems, about: { replicas } } = cluster;
  const least = Math.min(...short.map(goodReplicas));
  const isDown = cluster.nodes.some((node) => node.state === 'down');
  return {
    level: 'warn',
    word: 'At risk',
    text: `all keys are available, but ${share(short.length, partitions.length)} only ${least} of ${replicas} replicas`,
    more: `No data is lost. ${problems.length > 0 ? needs(cluster) : isDown ? '' : 'The other replicas are catching up.'}`,
  };
}

function fine(cluster: Cluster): Verdict {
  const all = cluster.partitions.length;
  const leaving = cluster.nodes.filter((node) => node.state === 'draining' && node.replicas > 0).map((node) => `, node ${node.id} is leaving`).join('');
  const text = `${share(all, all)} ${plural(cluster.about.replicas, 'replica')}${leaving}`;
  return cluster.problems.length > 0 ? { level: 'warn', word: 'Needs attention', text, more: needs(cluster) }
    : { level: 'ok', word: 'Healthy', text, more: spare(cluster) };
}

function spare(cluster: Cluster): string {
  const mayFail = cluster.about.tolerated_failures;
  if (cluster.nodes.length === 1) return 'The cluster has one node, so it can’t tolerate a failure. With three nodes, any one can fail.';
  if (mayFail === 0) return 'The cluster can’t tolerate a failure: every node is needed.';
  const some = mayFail === 1 ? 'Any one node' : `Any ${mayFail} nodes`;
  return isSpread(cluster)
    ? `${some}, or a whole zone, can fail and all keys stay available.`
    : `${some} can fail and all keys stay available.`;
}

/** Whether no zone has so many replicas of a partition that the others could not go on. */
function isSpread(cluster: Cluster): boolean {
  if (cluster.zones.length < 2 || cluster.nodes.some((node) => node.zone === null)) return false;
  return cluster.partitions.every(({ replicas }) => cluster.zones.every((zone) =>
    replicas.filter((replica) => cluster.node(replica.node)?.zone === zone).length < replicas.length / 2));
}
