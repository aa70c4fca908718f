// The members of the cluster, what moves between them, and what can be done with each.
import type { PartitionBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { loadingText } from '../../cluster/outage.js';
import { goodReplicas } from '../../cluster/cluster.js';
import { replaceAddress } from '../../frame/address.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { locked, may } from '../../frame/rights.js';
import { go } from '../../parts/buttons.js';
import { liveDialog, type Live } from '../../parts/dialogs.js';
import { movesPanel } from '../../parts/moves.js';
import { head } from '../../parts/panels.js';
import { h } from '../../view/elements.js';
import { plural, sentence } from '../../view/text.js';
import { nodeDetail } from './detail.js';
import { history } from './history.js';
import { departure, titleOf } from './plan.js';
import { replicaCount } from './replicas.js';
import { resize } from './resize.js';
import { nodeTable } from './rows.js';
import { add, update } from './settings.js';

export function nodes(page: Page): Screen {
  let open: Live | null = null;
  const isAdmin = may(page.session, 'admin');
  const follow = (): void => {
    open?.close();
    open = isAdmin ? openPlan(page) : null;
  };
  follow();
  return {
    render: () => {
      open?.draw();
      const { cluster } = page;
      const chosen = cluster.node(chosenIn(page) ?? -1);
      const addOne = isAdmin ? go('Add a node…', link('nodes', { plan: 'add' }), { kind: 'primary', mark: 'plus' }) : locked(page.session, 'change nodes');
      const changeReplicas = isAdmin && go('Change the replicas…', link('nodes', { plan: 'replicas' }));
      const changePartitions = isAdmin && go('Change the partitions…', link('nodes', { plan: 'partitions' }));
      return h('div.page', head('Nodes', about(cluster), changePartitions, changeReplicas, addOne),
        movesPanel(page), nodeTable(cluster, chosen?.id ?? null, isAdmin), chosen && nodeDetail(chosen), history(cluster));
    },
    moved: follow,
    leave: () => open?.close(),
  };
}

const chosenIn = ({ ask }: Page): number | null => (ask.get('node') === null ? null : Number(ask.get('node')));

function about(cluster: Cluster): string {
  const up = cluster.nodes.filter((node) => node.state === 'up' || node.state === 'draining').length;
  const { zones, missing, about: { replicas } } = cluster;
  const zonesOf = (partition: PartitionBody): number => new Set(partition.replicas.map((replica) => cluster.node(replica.node)?.zone)).size;
  const where = zones.length > 0 && cluster.nodes.every((node) => node.zone !== null) ? `, in ${plural(zones.length, 'zone')}` : '';
  const isSpread = zones.length >= replicas && cluster.partitions.every((partition) => zonesOf(partition) >= replicas);
  const loading = loadingText(cluster);
  const data = missing.length > 0 ? `${plural(missing.length, 'partition is', 'partitions are')} missing a replica.`
    : loading ? sentence(loading)
    : isSpread ? 'Each partition has its replicas in different zones.' : `Each partition has ${plural(Math.min(...cluster.partitions.map(goodReplicas)), 'replica')}.`;
  return `${cluster.nodes.length === 1 ? 'A cluster of one node' : `${up} of ${cluster.nodes.length} are up`}${where}. ${data}`;
}

/** Opens what the address asks for, such as `#/nodes?plan=drain&node=3`. Closing it leaves the node chosen. */
function openPlan(page: Page): Live | null {
  const { hash } = location;
  const node = chosenIn(page);
  const closed = (): void => {
    if (location.hash !== hash) return;
    replaceAddress(link('nodes', { node: node ?? undefined }));
    page.redraw();
  };
  const kind = page.ask.get('plan');
  if (kind === 'add') return liveDialog('Add a node', (live) => add(page, live), { closed, wide: true });
  if (kind === 'replicas') return liveDialog('Number of replicas', (live) => replicaCount(page, live), { closed, wide: true });
  if (kind === 'partitions') return liveDialog('Number of partitions', (live) => resize(page, live), { closed, wide: true });
  if (node === null) return null;
  if (kind === 'update') return liveDialog(`Zone and weight of node ${node}`, (live) => update(page, node, live), { closed, wide: true });
  if (kind !== 'drain' && kind !== 'remove' && kind !== 'replace' && kind !== 'keep') return null;
  return liveDialog(titleOf({ kind, node }), (live) => departure(page, { kind, node }, live), { closed, wide: true });
}
