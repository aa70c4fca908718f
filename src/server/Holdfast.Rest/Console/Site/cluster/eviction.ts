// What a cluster evicts when its memory is full (docs/operations/memory.md).
import type { NodeBody } from '../api/cluster.js';
import type { LoadBody } from '../api/load.js';
import { list, num, plural, span } from '../view/text.js';
import type { Cluster } from './cluster.js';

const VICTIMS: Readonly<Record<string, string>> = {
  'allkeys-lru': 'the least recently used keys',
  'allkeys-lfu': 'the least frequently used keys',
  'allkeys-lrm': 'the least recently modified keys',
  'allkeys-random': 'random keys',
  'volatile-lru': 'the least recently used keys that have an expiry',
  'volatile-lfu': 'the least frequently used keys that have an expiry',
  'volatile-lrm': 'the least recently modified keys that have an expiry',
  'volatile-random': 'random keys that have an expiry',
  'volatile-ttl': 'the keys that expire soonest',
};

const roughly = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 2 });

export const policyOf = (node: NodeBody): string => node.maxmemory_policy ?? 'noeviction';

/** Whether there is anything to say about eviction. */
export const hasEviction = ({ nodes }: Cluster): boolean => nodes.some((node) => node.maxmemory_policy !== undefined || node.evicted_keys !== undefined);

/** The policy, and how many keys it has evicted in all and in the time that `load` covers. */
export function describeEviction({ nodes }: Cluster, load: LoadBody | null): string {
  const all = nodes.reduce((sum, node) => sum + (node.evicted_keys ?? 0), 0);
  const evicted = all === 0 ? 'No keys have been evicted since the nodes started'
    : `${plural(all, 'key has', 'keys have')} been evicted since the nodes started`;
  return `${describePolicy(nodes.filter((node) => node.version !== null))} ${evicted}${load ? lately(load, all) : ''}.`;
}

function describePolicy(nodes: readonly NodeBody[]): string {
  const policies = [...new Set(nodes.map(policyOf))];
  const [policy = 'noeviction'] = policies;
  if (policies.length > 1) return `The nodes have different policies: ${list(policies.map((one) => `\`${one}\``))}.`;
  if (policy === 'noeviction') return 'The policy is `noeviction`: when memory is full, writes are rejected.';
  if (nodes.every((node) => !node.max_memory_bytes)) return `The policy \`${policy}\` has no effect because no node has a `
    + '`--max-memory` limit.';
  return `When memory is full, \`${policy}\` frees space by evicting ${VICTIMS[policy] ?? 'keys'}.`;
}

/** The history has rates, and its first and last steps are known only in part, so their sum is an estimate. */
function lately({ evictions, step_ms: stepMs, until }: LoadBody, all: number): string {
  if (!evictions || all === 0) return '';
  const toComeMs = Math.min(stepMs, Math.max(0, Date.parse(until) - Date.now()));
  const sum = evictions.reduce<number>((before, rate, at) => before + (rate ?? 0) * (stepMs - (at === evictions.length - 1 ? toComeMs : 0)) / 1000, 0);
  return `, ${sum === 0 ? 'none' : sum >= all ? num(all) : `about ${roughly.format(Math.ceil(sum))}`} in the last ${span(stepMs * evictions.length)}`;
}
