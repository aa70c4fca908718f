// Nothing moves before this was read: what changes on which node, what it costs, what stays true meanwhile.
import type { NodeBody, OperationBody } from '../../api/cluster.js';
import { change, planOf, type NodeChange } from '../../api/placement.js';
import { Problem } from '../../api/problem.js';
import type { Cluster } from '../../cluster/cluster.js';
import { refresh } from '../../cluster/live.js';
import { link, type Page } from '../../frame/page.js';
import { button, command, go } from '../../parts/buttons.js';
import { acts, typed, type Live } from '../../parts/dialogs.js';
import { bones } from '../../parts/panels.js';
import { attempt, explain, inset } from '../../parts/failures.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { plural, rich } from '../../view/text.js';
import { forecast, promises, redundancy, summary } from './forecast.js';
import { startOf } from '../../cluster/start.js';

export type PlanKind = 'drain' | 'remove' | 'replace' | 'keep' | 'update' | 'add';
type Departure = Extract<NodeChange, { kind: 'drain' | 'remove' | 'replace' | 'keep' }>;

const VERBS = { drain: 'Drain', remove: 'Remove', replace: 'Replace', keep: 'Keep' } as const;
export const titleOf = ({ kind, node }: Departure): string => `${VERBS[kind]} node ${node}`;

/** What the cluster answered to the question what would happen. */
export type Answer = { readonly plan: OperationBody; readonly cluster: Cluster } | { readonly refusal: unknown } | null;

/** The plan with the cluster that it was made for: replicas may move on while it is read. */
export async function askPlan(page: Page, wish: NodeChange): Promise<Answer> {
  try {
    const plan = await planOf(wish);
    await refresh();
    return { plan, cluster: page.cluster };
  } catch (refusal) {
    return { refusal };
  }
}

/** Draws the plan of a change that concerns one node, and carries it out. */
export function departure(page: Page, first: Departure, live: Live): () => Child {
  let wish = first;
  let answer: Answer = null;
  const ask = async (next: Departure): Promise<void> => {
    wish = next;
    answer = null;
    live.draw();
    answer = await askPlan(page, next);
    live.draw();
  };
  const run = async (): Promise<void> => {
    live.close();
    if (await attempt(titleOf(wish), () => change(wish))) toast(wish.kind === 'keep'
      ? `Node ${wish.node} stays in the cluster`
      : `${titleOf(wish)}: started`);
    await refresh();
  };
  void ask(first);

  return () => {
    const node = page.cluster.node(wish.node);
    if (!node) return [inset('bad', `There is no node ${wish.node} in this cluster, or it has left.`), acts(button('Close', { onclick: live.close }))];
    if (!answer) return [bones(3), acts(button('Cancel', { onclick: live.close }))];
    if ('refusal' in answer) return refused(page, wish, answer.refusal, (next) => void ask(next), live.close);
    return [describe(answer.cluster, wish, node, answer.plan), confirm(wish, node, () => void run(), live.close)];
  };
}

function describe(cluster: Cluster, wish: Departure, node: NodeBody, { plan, replicas }: OperationBody): Child {
  if (wish.kind === 'replace') return replacement(cluster, node);
  const isEmpty = cluster.heldBy(node.id).length === 0;
  const after = {
    drain: 'The node stays in the cluster, but receives no replicas until you cancel the drain.',
    remove: node.state === 'down'
      ? 'The node is then removed permanently. If it is restarted, it exits immediately.'
      : 'The node is then removed permanently, and its process exits.',
    keep: 'The node receives its share of the replicas again.',
  }[wish.kind];
  return [
    h('p', h('b', isEmpty && wish.kind !== 'keep' ? `Node ${node.id} holds no replicas.` : summary(cluster, plan)),
      ` ${after} Nothing has started yet.`),
    replicas !== undefined && replicas < cluster.about.replicas && inset('warn', redundancy(replicas)),
    forecast(cluster, plan), promises(cluster, plan, wish.kind === 'keep' ? undefined : node),
    wish.kind !== 'keep' && plan.length > 0 && h('p', wish.kind === 'remove' && wish.replicas !== undefined
      ? 'You can cancel the removal until it finishes. If you cancel, the node stays in the cluster, '
          + 'but the number of replicas per partition stays reduced.' : 'You can cancel this operation at any time until it finishes.'),
  ];
}

function replacement(cluster: Cluster, node: NodeBody): Child {
  const held = cluster.heldBy(node.id).length;
  if (node.state !== 'down') {
    return inset('warn', `Node ${node.id} is up, so it can’t be replaced. To switch to another machine, add that machine first, `
      + 'then remove this node.');
  }

  return [
    h('p', 'If the node’s data directory still exists, close this dialog and restart the node. It catches up automatically.'),
    h('p', 'If the disk is lost, start the node with an empty data directory. '
      + `The cluster readmits the node after 10 seconds and rebuilds its ${plural(held, 'replica')}:`),
    h('div', command(startOf(cluster, { address: node.address, id: node.id }))),
    inset('warn', h('span', 'You need to confirm the replacement here only if the restarted node keeps waiting for other nodes, '
      + 'or if you start it on a different machine. ',
      h('b', 'Confirm only if the old data directory is permanently lost. Writes that no other node has will be lost.'))),
  ];
}

function confirm(wish: Departure, node: NodeBody, run: () => void, close: () => void): Child {
  if (wish.kind === 'replace' && node.state !== 'down') return acts(button('Close', { onclick: close }), go('Add a node…', link('nodes', { plan: 'add' }), { kind: 'primary' }));
  // Either can lose data.
  if (wish.kind === 'replace' || (wish.kind === 'remove' && wish.replicas !== undefined)) return typed(`node ${node.id}`, titleOf(wish), run, close);
  return acts(button('Cancel', { onclick: close }), button(titleOf(wish), { kind: 'primary', onclick: run }));
}

/** Impossible always comes with the reason and the way out. */
function refused({ cluster }: Page, wish: Departure, refusal: unknown, ask: (next: Departure) => void, close: () => void): Child {
  if (!(refusal instanceof Problem) || refusal.code !== 'not-enough-nodes') {
    return [inset('bad', explain(refusal)), acts(button('Close', { onclick: close }), button('Try again', { onclick: () => ask(wish) }))];
  }

  const { replicas } = cluster.about;
  const fewer = replicas - 1 - (replicas % 2);
  return [
    inset('bad', h('span', h('b', `Not possible with ${plural(cluster.nodes.length, 'node')}. `),
      `Without node ${wish.node}, there are too few nodes for ${plural(replicas, 'replica')} of each partition. Add a node first.`)),
    wish.kind === 'remove' && fewer > 0 && h('p', rich(`Or reduce the number of replicas from ${replicas} to ${fewer}.`)),
    acts(button('Close', { onclick: close }),
      wish.kind === 'remove' && fewer > 0 && button(`Preview with ${plural(fewer, 'replica')}`,
        { onclick: () => ask({ ...wish, replicas: fewer }) }),
      go('Add a node…', link('nodes', { plan: 'add' }), { kind: 'primary' })),
  ];
}
