import type { NodeBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { hasEviction, policyOf } from '../../cluster/eviction.js';
import { link } from '../../frame/page.js';
import { menu, type MenuItem } from '../../parts/buttons.js';
import { legend, strip } from '../../parts/cells.js';
import { openOperations } from '../../parts/moves.js';
import { diskGauge, evictedKeys, memoryGauge, nodeState } from '../../parts/nodes.js';
import { ACTIONS, panel, table, type Column } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { clock, span } from '../../view/text.js';
import type { PlanKind } from './plan.js';

export function nodeTable(cluster: Cluster, chosen: number | null, mayChange: boolean): HTMLElement {
  const hasZones = cluster.zones.length > 0;
  const evicts = hasEviction(cluster);
  const columns: readonly Column[] = [
    'Node', 'State', ...(hasZones ? [['Zone', 'desk'] as const] : []), ['Leads', 'r desk'], ['Replicas', 'r desk'], ['Partitions', 'roomy'],
    ['Memory', 'desk'], ...(evicts ? [['Evicted', 'r desk'] as const] : []), ['Disk', 'desk'], ['Version', 'roomy'], ...(mayChange ? [ACTIONS] : []),
  ];
  return panel('Members', { tools: h('span.roomy', legend(cluster)) }, table(columns, cluster.nodes.map((node) => h('tr', { key: `node-${node.id}`, 'aria-selected': node.id === chosen && 'true' },
    h('td', h('a', { href: link('nodes', { node: node.id }), 'data-row': true, 'aria-current': node.id === chosen && 'true' }, `Node ${node.id}`),
      h('br'), h('small.mono', node.address)),
    h('td', nodeState(node), noted(stateNote(cluster, node))),
    hasZones && h('td.desk', node.zone ? h('div.clip', { title: node.zone }, node.zone) : h('span.dim', 'none')),
    h('td.r.desk', node.leaders), h('td.r.desk', node.replicas), h('td.roomy', strip(cluster, node.id)),
    h('td.desk', memoryGauge(node)), evicts && h('td.r.desk', evictedKeys(node), noted(node.version === null ? null : policyOf(node))),
    h('td.desk', diskGauge(node)), h('td.roomy', node.version ?? h('span.dim', 'unknown')),
    mayChange && h('td.r', menu(['Actions', h('span.hush', ` for node ${node.id}`)], `node-menu-${node.id}`, actions(cluster, node)))))));
}

const noted = (text: string | null): Child => text !== null && [h('br'), h('small', text)];

function stateNote(cluster: Cluster, node: NodeBody): string | null {
  const since = cluster.problems.find((problem) => problem.code === 'node-down' && problem.node === node.id)?.since;
  if (node.state === 'down') return since ? `since ${clock(new Date(since), { seconds: false })} (${span(Date.now() - Date.parse(since))})` : null;
  if (node.loading) return `${node.loading} of ${node.replicas} replicas left`;
  if (node.state === 'joining') return 'waiting to start or join';
  if (node.state === 'draining') return isRemoved(cluster, node)
    ? 'will be removed when empty'
    : node.replicas === 0 ? 'receives no replicas' : 'being drained';
  return null;
}

const isRemoved = (cluster: Cluster, node: NodeBody): boolean => openOperations(cluster).some((operation) => operation.node === node.id && operation.kind === 'remove-node');
const isReplaced = (cluster: Cluster, node: NodeBody): boolean => openOperations(cluster).some((operation) => operation.node === node.id && operation.kind === 'replace-node');

/** What makes sense for a node in its state, and what each does. */
function actions(cluster: Cluster, node: NodeBody): readonly MenuItem[] {
  const item = (plan: PlanKind, title: string, text: string): MenuItem => [title, text, () => { location.hash = link('nodes', { plan, node: node.id }); }];
  const isLeaving = node.state === 'draining';
  const isDown = node.state === 'down';
  return [
    ...(isLeaving || isReplaced(cluster, node) ? [item('keep', 'Keep…',
      'Cancel the removal or drain, so that the node receives replicas')] : []),
    ...(isDown ? [item('replace', 'Replace…', 'Rebuild the node after its disk was lost')] : []),
    ...(!isLeaving && !isDown && node.state !== 'joining' ? [item('drain', 'Drain…',
      'Move all replicas off the node but keep it, for maintenance')] : []),
    ...(isRemoved(cluster, node) ? []
      : [item('remove', 'Remove…', isDown ? 'Remove the node permanently and rebuild its replicas elsewhere'
      : 'Move all replicas off the node, then remove it permanently')]),
    item('update', 'Zone and weight…', 'Change the node’s zone and its share of the data'),
  ];
}
