// The slow requests of all nodes, and the stages in which they spent their time.
import type { Schemas } from '../../api/types.js';
import { button, choice } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { bar, blank, bones, panel, table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { clock, micros, num, percent, plural } from '../../view/text.js';
import { nameOf, type Gathered } from './nodes.js';

export type SlowBody = Schemas['Slow'];
type SlowRequest = SlowBody['requests'][number] & { readonly receiver: number | null };

const FIRST_ROWS = 10;
const MORE_ROWS = 50;

/** What a request waited for in each stage. */
const STAGES: Readonly<Record<string, string>> = {
  queued: 'a leader, capacity or a locked key',
  log: 'the next batch of log writes',
  disk: 'the node’s own disk',
  majority: 'a majority of the replicas',
  'other-node': 'the leader on another node',
  steps: 'other partitions of a transaction',
};

export function slowRequests(redraw: () => void, retry: () => void): (gathered: Gathered<SlowBody> | null) => Child {
  let order: 'newest' | 'slowest' = 'newest';
  let limit = FIRST_ROWS;

  function content(gathered: Gathered<SlowBody> | null): Child {
    if (!gathered) return bones(4);
    if (gathered.replies.length === 0) return unread('The slow requests could not be read', gathered.failures[0]?.failure, retry);
    const all = gathered.replies.flatMap(({ node, body }) => body.requests.map((request) => ({ ...request, receiver: node })));
    if (all.length === 0) return blank('ok', 'No slow requests');
    all.sort((a, b) => (order === 'slowest' ? b.duration_us - a.duration_us : Date.parse(b.time) - Date.parse(a.time)));
    return [
      totals(all),
      table(['Time', 'Operation', ['Took', 'r'], ['Where the time went', 'desk'], ['Node', 'desk'], ['Partition', 'r roomy']],
        all.slice(0, limit).map(row), { 'data-hold': true }),
      all.length > limit && h('div.in.more', button(`Show more of ${num(all.length)}`,
        { kind: 'small', onclick: () => { limit += MORE_ROWS; redraw(); } })),
    ];
  }

  return (gathered) => panel('Slow requests', {
    text: gathered && threshold(gathered),
    tools: choice('Order', [['newest', 'Newest'], ['slowest', 'Slowest']], order, (chosen) => { order = chosen; redraw(); }),
  }, content(gathered));
}

function threshold({ replies }: Gathered<SlowBody>): string {
  const [threshold, ...others] = new Set(replies.map(({ body }) => body.threshold_us));
  if (threshold === undefined) return '';
  if (others.length) return 'The nodes have different thresholds.';
  return threshold < 0 ? 'Recording is turned off.' : `Each node’s last 128 that took ${micros(threshold)} or longer.`;
}

function totals(requests: readonly SlowRequest[]): Child {
  const sums = new Map<string, number>();
  for (const { stage, us } of requests.flatMap(({ stages }) => stages)) sums.set(stage, (sums.get(stage) ?? 0) + us);
  const total = [...sums.values()].reduce((sum, us) => sum + us, 0);
  return total > 0 && h('ul.stages', { 'aria-label': `Where ${plural(requests.length, 'slow request')} spent their time` },
    [...sums].sort((a, b) => b[1] - a[1]).map(([stage, us]) => h('li', { key: stage },
      h('span', h('b.num', percent(us / total)), ' ', h('code', stage)), bar(us / total, 'live'),
      STAGES[stage] && h('small', `Waiting for ${STAGES[stage]}`))));
}

function row({ id, receiver, time, operation, description, duration_us, stages, asked_by, partition }: SlowRequest): HTMLElement {
  const spent = [...stages].sort((a, b) => b.us - a.us).map(({ stage, us }) => `${stage} ${micros(us)}`).join(', ') || 'no stages recorded';
  return h('tr', { key: `${receiver}/${id}` },
    h('td.num', h('time', { datetime: time }, clock(new Date(time)))),
    h('td', h('span', { title: operation }, description ?? operation), h('div.dim.narrow-only', `${nameOf(receiver)}: ${spent}`)),
    h('td.r', micros(duration_us)), h('td.desk', spent),
    h('td.desk.num', receiver ?? 'proxy', asked_by === 'node' && h('span.dim', ' (forwarded)')), h('td.r.roomy', partition));
}
