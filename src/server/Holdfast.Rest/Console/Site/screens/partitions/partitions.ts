// Where each partition lives, and which one is short of replicas.
import type { Cluster } from '../../cluster/cluster.js';
import { replaceAddress } from '../../frame/address.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { locked, may } from '../../frame/rights.js';
import { legend } from '../../parts/cells.js';
import { liveDialog, type Live } from '../../parts/dialogs.js';
import { movesPanel } from '../../parts/moves.js';
import { head, panel } from '../../parts/panels.js';
import { h } from '../../view/elements.js';
import { plural } from '../../view/text.js';
import { detail } from './detail.js';
import { drawMap, partitionAt, stepInMap } from './map.js';
import { lead, move } from './plan.js';

export function partitions(page: Page): Screen {
  let open: Live | null = null;
  const isAdmin = may(page.session, 'admin');
  const draw = (): void => {
    const place = document.querySelector<HTMLElement>('main .map');
    if (place && !page.end.aborted) drawMap(place, page.cluster, chosenIn(page));
  };
  addEventListener('resize', draw, { signal: page.end });

  const follow = (): void => {
    open?.close();
    open = isAdmin ? openPlan(page) : null;
  };
  const choose = (event: Event): void => {
    const p = partitionAt(event);
    if (p === null) return;
    replaceAddress(link('partitions', { p }));
    page.redraw();
  };
  follow();
  return {
    render: () => {
      open?.draw();
      // Once its place is on the page.
      queueMicrotask(draw);
      const { cluster } = page;
      const chosen = cluster.partition(chosenIn(page));
      return h('div.page', head('Partitions', about(cluster), !isAdmin && locked(page.session, 'move partitions')),
        chosen && panel('Leaders and replicas', { tools: legend(cluster) }, h('div.in', h('div.map', { 'data-own': true, onclick: choose, onkeydown: stepInMap }))),
        chosen && detail(cluster, chosen, isAdmin), movesPanel(page));
    },
    moved: follow,
    leave: () => open?.close(),
  };
}

/** What the address names, or else the one that needs an eye most. */
function chosenIn({ ask, cluster }: Page): number {
  const asked = Number(ask.get('p') ?? -1);
  return cluster.partition(asked) ? asked : (cluster.withoutLeader[0] ?? cluster.short[0] ?? cluster.partitions[0])?.id ?? 0;
}

function about(cluster: Cluster): string {
  if (cluster.partitions.length === 0) return 'There are no partitions until the cluster has formed.';
  const zones = cluster.zones.length > 0 && cluster.nodes.every((node) => node.zone !== null) ? ` in ${plural(cluster.zones.length, 'zone')}` : '';
  const replicas = Math.min(cluster.about.replicas, cluster.nodes.length);
  const nodes = plural(cluster.nodes.length, 'node');
  const each = cluster.partitions.length > 1 ? ' each' : '';
  return `${plural(cluster.partitions.length, 'partition')} with ${plural(replicas, 'replica')}${each}, `
    + `over ${nodes}${zones}. ${leaders(cluster)} Choose a partition to see its replicas.`;
}

function leaders({ about: { leaders: { mode, gathered_at: node } } }: Cluster): string {
  if (node === null) return mode === 'spread' ? 'Leaders are always spread across the nodes.' : 'Leaders are spread over the nodes.';
  if (mode === 'together') return `All leaders are kept on node ${node}.`;
  return `All leaders are currently on node ${node}, to speed up the many requests that use keys in several partitions.`;
}

/** Opens what the address asks for, such as `#/partitions?p=11&plan=move&node=3`. */
function openPlan(page: Page): Live | null {
  const { hash } = location;
  const p = chosenIn(page);
  const plan = page.ask.get('plan');
  const node = Number(page.ask.get('node') ?? -1);
  const closed = (): void => {
    if (location.hash !== hash) return;
    replaceAddress(link('partitions', { p }));
    page.redraw();
  };
  if (plan === 'lead') return liveDialog(`Make node ${node} the leader of partition ${p}`, (live) => lead(page, p, node, live), { closed });
  return plan === 'move' ? liveDialog(`Move partition ${p} away from node ${node}`, (live) => move(page, p, node, live), { closed }) : null;
}
