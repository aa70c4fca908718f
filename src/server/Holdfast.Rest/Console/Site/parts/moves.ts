// Which replicas move, how far that is, and what holds it up.
import type { MoveBody, OperationBody } from '../api/cluster.js';
import { letMove } from '../api/placement.js';
import type { Cluster } from '../cluster/cluster.js';
import { refresh } from '../cluster/live.js';
import { startOf } from '../cluster/start.js';
import { link, type Page } from '../frame/page.js';
import { may } from '../frame/rights.js';
import { h, type Child } from '../view/elements.js';
import { bytes, num, plural, sentence } from '../view/text.js';
import { button, command, go } from './buttons.js';
import { moveTable, stageOf } from './moverows.js';
import { bar, panel } from './panels.js';
import { attempt, inset } from './failures.js';
import { resizeProgress } from './resize.js';

const isOpen = (operation: OperationBody): boolean => operation.state === 'running' || operation.state === 'pending';

const DOING: Readonly<Record<string, string>> = {
  'drain-node': 'Draining', 'remove-node': 'Removing', 'replace-node': 'Replacing', 'change-replicas': 'Changing the number of replicas',
};

/** What operators asked for and is not done. A node that was added shows in the table of nodes. */
export const openOperations = (cluster: Cluster): readonly OperationBody[] => cluster.operations.filter((operation) => isOpen(operation) && operation.kind in DOING);

/** Null while every replica is where it should be. */
export function movesPanel(page: Page): HTMLElement | null {
  const { placement } = page.cluster;
  const operations = openOperations(page.cluster);
  const { resize } = page.cluster.about;
  const resizing = resize !== undefined && resize.slots_left > 0 && resizeProgress(resize);
  if (placement.moves.length === 0 && operations.length === 0 && !placement.paused && !resizing) return null;
  const mayChange = may(page.session, 'admin');
  const toggle = async (): Promise<void> => {
    await attempt(placement.paused ? 'Resume the moves' : 'Pause the moves', () => letMove(placement.paused));
    await refresh();
  };
  const tools = mayChange && button(placement.paused ? 'Resume moves' : 'Pause moves', { kind: 'small', mark: placement.paused ? 'play' : 'pause', onclick: () => void toggle() });
  const text = countMoves(placement.moves)
    || (resizing ? 'Slots are moving' : operations.length > 0 ? 'About to start' : 'No moves pending');
  return panel('Moves', { text, tools },
    stopped(page.cluster), resizing, operations.map((operation) => progress(page, operation, mayChange)),
    placement.moves.length > 0 && moveTable(page.cluster));
}

function countMoves(moves: readonly MoveBody[]): string {
  const counts = (['running', 'waiting', 'impossible'] as const).map((stage) => [moves.filter((move) => stageOf(move) === stage).length, stage] as const);
  return counts.filter(([count]) => count > 0).map(([count, stage]) => `${num(count)} ${stage}`).join(', ');
}

function stopped({ placement }: Cluster): Child {
  if (placement.paused) return h('div.in', inset('warn',
    'Moves are paused. Running moves will finish, but no new move starts until you resume them.'));
  return placement.stopped && h('div.in', inset('warn',
    `Moves are on hold because ${placement.stopped}. `
    + 'Rebuilding the replicas of the unreachable nodes now would add load to the remaining nodes. '
    + 'Restart the unreachable nodes, or remove any that are permanently lost.'));
}

function progress(page: Page, operation: OperationBody, mayChange: boolean): HTMLElement {
  const { node, done, total } = operation;
  const title = `${DOING[operation.kind]}${node === null ? '' : ` node ${node}`}`;
  const isRunning = operation.plan.some((move) => stageOf(move) === 'running');
  return h('div.in.operation', { key: `operation-${operation.id}` }, h('div.why',
    h('span', h('b', title), total > 0 && `: ${num(done)} of ${plural(total, 'replica')} done${operation.bytes > 0 ? `, ${bytes(operation.bytes)} remaining` : ''}`),
    total > 0 && bar(done / total, 'live'),
    !isRunning && operation.error && h('small', sentence(operation.error), awaited(page.cluster, operation)),
    operation.kind === 'replace-node' && node !== null && waitsForStart(page.cluster, node)),
    mayChange && node !== null && go('Cancel…',
      link('nodes', { plan: 'keep', node }), { kind: 'small', 'aria-label': `Cancel: ${title}` }));
}

/** Nobody else can end this wait. */
function awaited(cluster: Cluster, { plan }: OperationBody): Child {
  const node = plan[0]?.waits_for ?? null;
  return node !== null && cluster.node(node)?.state === 'down' && ' Start that node, or remove it if it is permanently lost.';
}

function waitsForStart(cluster: Cluster, id: number): Child {
  const node = cluster.node(id);
  return node?.state === 'down' && [
    h('small', 'Waiting for the node to start with an empty data directory, on the same machine or another one:'),
    h('div', command(startOf(cluster, { address: node.address, id }))),
  ];
}
