import type { NodeBody } from '../../api/cluster.js';
import { policyOf } from '../../cluster/eviction.js';
import { evictedKeys, nodeState } from '../../parts/nodes.js';
import { panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, num, span } from '../../view/text.js';

/** All that is known of one node. Narrow screens have no other place for most of it. */
export function nodeDetail(node: NodeBody): HTMLElement {
  const { disk, max_memory_bytes: limit = 0 } = node;
  // What a node that is down said last is no longer so.
  const told = (text: string): Child => (node.state === 'down' || node.state === 'joining' ? h('span.dim', 'unknown') : text);
  const facts: readonly (readonly [string, Child])[] = [
    ['Address', h('span.mono', node.address)], ['Zone', node.zone ?? 'none'], ['Weight', node.weight], ['Version', node.version ?? 'unknown'],
    ['Leads', num(node.leaders)], ['Replicas', num(node.replicas)],
    ...(node.loading ? [['Still loading', `${num(node.loading)} of ${num(node.replicas)} partitions`] as const] : []),
    ...(node.engines ? [['Engines', num(node.engines)] as const] : []),
    ['Keys and values', told(`${bytes(node.memory_bytes)}${limit > 0 ? ` of ${bytes(limit)}` : ', without a limit'}`)],
    ['Eviction policy', told(policyOf(node))],
    ...(node.maxmemory_policy || node.evicted_keys ? [['Keys evicted since it started', evictedKeys(node)] as const] : []),
    ['Disk', told(`${bytes(disk.free_bytes)} free${disk.total_bytes ? ` of ${bytes(disk.total_bytes)}` : ''}`)],
    ['Sync time (p99)', told(`${(disk.fsync_p99_us / 1000).toFixed(1)} ms`)],
    ['Last seen', node.last_seen_ms === null ? 'never' : node.last_seen_ms < 1500 ? 'now' : `${span(node.last_seen_ms)} ago`],
  ];
  return panel(`Node ${node.id}`, { tools: nodeState(node) }, h('div.in', h('dl.facts', facts.map(([name, value]) => h('div', h('dt', name), h('dd.num', value))))));
}
