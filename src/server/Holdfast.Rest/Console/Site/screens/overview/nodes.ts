import type { NodeBody } from '../../api/cluster.js';
import type { LoadBody } from '../../api/load.js';
import type { Cluster } from '../../cluster/cluster.js';
import { hasEviction } from '../../cluster/eviction.js';
import { link } from '../../frame/page.js';
import { legend, strip } from '../../parts/cells.js';
import { spark } from '../../parts/charts.js';
import { diskGauge, evictedKeys, memoryGauge, nodeState } from '../../parts/nodes.js';
import { panel, table, type Column } from '../../parts/panels.js';
import { h } from '../../view/elements.js';
import { num } from '../../view/text.js';

export function nodesPanel(cluster: Cluster, load: LoadBody | null): HTMLElement {
  const last = cluster.partitions.length - 1;
  const isNumbered = !cluster.isLarge && last > 0 && cluster.partitions[last]?.id === last;
  const columns: readonly Column[] = ['Node', 'State', ['Leads', 'r'], [isNumbered ? `Partitions 0 to ${last}` : 'Partitions held', 'desk'],
    ['Operations/s', 'r desk'], ['Operations over time', 'roomy said'], ['Memory', 'desk'], ...(hasEviction(cluster) ? [['Evicted', 'r desk'] as const] : []), 'Disk'];
  return panel('Nodes', { tools: h('span.desk', legend(cluster)) }, table(columns, cluster.nodes.map((node) => row(cluster, node, load))));
}

function row(cluster: Cluster, node: NodeBody, load: LoadBody | null): HTMLElement {
  const isDown = node.state === 'down';
  const operations = load?.nodes.find((one) => one.id === node.id)?.operations ?? [];
  const last = node.operations ?? null;
  return h('tr', { key: `node-${node.id}` },
    h('td', h('a', { href: link('nodes', { node: node.id }), 'data-row': true }, `Node ${node.id}`), node.zone && [' ', h('small', `zone ${node.zone}`)]),
    h('td', nodeState(node)),
    h('td.r', node.leaders),
    h('td.desk', strip(cluster, node.id)),
    h('td.r.desk', isDown || last === null ? h('span.dim', isDown ? 'none' : 'unknown') : num(Math.round(last))),
    h('td.roomy', operations.length > 0 && spark(operations)),
    h('td.desk', memoryGauge(node)),
    hasEviction(cluster) && h('td.r.desk', evictedKeys(node)),
    h('td', diskGauge(node)));
}
