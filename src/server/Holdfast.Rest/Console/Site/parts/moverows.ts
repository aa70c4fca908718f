import type { MoveBody } from '../api/cluster.js';
import type { Cluster } from '../cluster/cluster.js';
import { keepPaces, timeLeft } from '../cluster/pace.js';
import { link } from '../frame/page.js';
import { h, type Child } from '../view/elements.js';
import { icon, type IconName } from '../view/icons.js';
import { bytes, plural, rich, span } from '../view/text.js';
import { bar, table } from './panels.js';

/** More rows than that are no longer read one by one. */
const MOST_SHOWN = 16;
const MOST_NAMED = 6;

type Stage = 'impossible' | 'running' | 'waiting';
const MARKS: Readonly<Record<Stage, IconName>> = { impossible: 'warn', running: 'changes', waiting: 'wait' };
const ORDER: readonly Stage[] = ['impossible', 'running', 'waiting'];

export const stageOf = (move: MoveBody): Stage => ORDER.find((stage) => move.stage === stage) ?? 'waiting';

/** What runs has a row each; what waits for the same on the same way shares one. */
export function moveTable(cluster: Cluster): Child {
  const sorted = [...cluster.placement.moves].sort((a, b) => ORDER.indexOf(stageOf(a)) - ORDER.indexOf(stageOf(b)));
  const found = new Map<string, readonly MoveBody[]>();
  for (const move of sorted) {
    const key = `${move.from} ${move.to} ${stageOf(move) === 'running' ? move.partition : move.state}`;
    found.set(key, [...found.get(key) ?? [], move]);
  }

  const groups = [...found];
  keepPaces(new Set(found.keys()));
  const more = groups.slice(MOST_SHOWN).reduce((sum, [, moves]) => sum + moves.length, 0);
  return [
    table(['Partition', ['From, to', 'desk'], 'State', ['Size', 'r desk'], ['Left', 'r desk']],
      groups.slice(0, MOST_SHOWN).map(([key, moves]) => row(cluster, key, moves)), { class: 'moves' }),
    more > 0 && h('div.in', h('span.dim', `And ${plural(more, 'more move')}.`)),
  ];
}

function row(cluster: Cluster, key: string, moves: readonly MoveBody[]): Child {
  const first = moves[0];
  if (!first) return null;
  const stage = stageOf(first);
  const size = moves.reduce((sum, move) => sum + (cluster.partition(move.partition)?.bytes ?? 0), 0);
  const done = (first.percent ?? 0) / 100;
  const left = stage === 'running' ? timeLeft(key, done) : null;
  return h('tr', { key },
    h('td', h('a', { href: link('partitions', { p: first.partition }), 'data-row': true }, moves.length === 1 ? `Partition ${first.partition}` : plural(moves.length, 'partition')),
      moves.length > 1 && [h('br'), h('small', namesOf(moves))]),
    h('td.num.desk', wayOf(first)),
    h('td', h('div.why', h('span', { class: stage === 'impossible' && 'warn' }, icon(MARKS[stage]), ' ', first.state), stage === 'running' && bar(done, 'live'), wayOut(first))),
    h('td.r.desk', bytes(size)), h('td.r.desk', left !== null && `about ${span(left)}`));
}

const namesOf = (moves: readonly MoveBody[]): string =>
  `${moves.slice(0, MOST_NAMED).map((move) => move.partition).join(', ')}${moves.length > MOST_NAMED ? ', …' : ''}`;

function wayOf({ from, to }: MoveBody): string {
  if (from === null || from === to) return `copied to node ${to}`;
  return to === null ? `away from node ${from}` : `node ${from} to node ${to}`;
}

/** What makes it possible. It then begins by itself. */
function wayOut({ obstacle, from, reason }: MoveBody): Child {
  const text = obstacle === 'too-few-nodes'
    ? `${reason === 'repair' ? `Start node ${from} again, or add a node.` : `Add a node, or keep node ${from}.`} The move then resumes `
        + 'automatically.'
    : obstacle === 'no-quorum'
      ? 'Start the other nodes that hold this partition. If their disks are permanently lost, '
          + 'use `holdfast recover` to continue with the remaining data.'
    : obstacle === 'target-leaving'
      ? 'Move the replica to a different node, or cancel the removal or drain of the destination node.' : null;
  return text && h('small', rich(text));
}
