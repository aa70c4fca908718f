import type { LoadBody, LoadSpan } from '../../api/load.js';
import type { Cluster } from '../../cluster/cluster.js';
import { describeEviction, hasEviction } from '../../cluster/eviction.js';
import { choice } from '../../parts/buttons.js';
import { chart, type ChartOptions, type Mark } from '../../parts/charts.js';
import { bones, panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, clock, list, num, percent, rich } from '../../view/text.js';

const SPANS: readonly (readonly [LoadSpan, string])[] = [['15m', '15 min'], ['6h', '6 h'], ['7d', '7 d']];

/** What falls so close, as a part of a chart's width, is one mark. */
const TOGETHER = 0.1;

const rate = (value: number): string => (value >= 10_000 ? `${+(value / 1000).toFixed(1)}k` : num(Math.round(value)));
const ms = (us: number): string => (us < 10_000 ? (us / 1000).toFixed(1) : num(Math.round(us / 1000)));

/** What the cluster does and how much room it has left, over time. `isOld`: nothing new is heard. */
export const figures = (cluster: Cluster, load: LoadBody | null, isOld: boolean, span: LoadSpan, choose: (span: LoadSpan) => void): HTMLElement =>
  panel('Load', { tools: choice('Time range', SPANS, span, choose) }, load ? charts(cluster, load, isOld) : bones(3),
    hasEviction(cluster) && h('p.eviction', rich(describeEviction(cluster, load))));

function charts(cluster: Cluster, load: LoadBody, isOld: boolean): Child {
  const time = { spanMs: load.step_ms * load.reads.length, end: isOld ? clock(new Date(load.until)) : null };
  const marks = falls(cluster, load, time.spanMs);
  const evictions = hasEviction(cluster) && load.evictions;
  return h('div.strip', { class: evictions && 'five' },
    chart({ title: 'Operations', unit: '/s', format: rate, ...time, marks, series: [{ name: 'reads', values: load.reads }, { name: 'writes', values: load.writes }] }),
    chart({ title: 'Server-side latency',
      unit: ' ms', format: ms, ...time, marks, series: [{ name: 'p99', values: load.p99_us }, { name: 'p50', values: load.p50_us }] }),
    filling('Memory', load.memory_bytes, load.max_memory_bytes, time),
    evictions && chart({ title: 'Evicted keys', unit: '/s', format: rate, ...time, series: [{ name: 'evicted', values: evictions }] }),
    filling('Disk', load.disk_used_bytes, load.disk_total_bytes, time));
}

/** When the nodes that are down stopped answering, as far back as the charts go. */
function falls({ problems }: Cluster, { until }: LoadBody, spanMs: number): readonly Mark[] {
  const groups: { readonly at: number; readonly nodes: number[] }[] = [];
  const known = problems.filter((problem) => problem.code === 'node-down').sort((a, b) => Date.parse(a.since) - Date.parse(b.since));
  for (const { node = -1, since } of known) {
    const at = Math.min(1, 1 - (Date.parse(until) - Date.parse(since)) / spanMs);
    const last = groups.at(-1);
    if (last && at - last.at < TOGETHER) last.nodes.push(node);
    else if (at >= 0) groups.push({ at, nodes: [node] });
  }

  return groups.map(({ at, nodes }) => ({ at, text: `${nameOf(nodes)} down` }));
}

function nameOf(nodes: readonly number[]): string {
  if (nodes.length > 2) return `${nodes.length} nodes`;
  return nodes.length === 1 ? `node ${nodes[0]}` : `nodes ${list([...nodes].sort((a, b) => a - b).map(String))}`;
}

/** Of a limit as a part of it; without one in bytes. */
function filling(title: string, values: LoadBody['memory_bytes'], limit: number, time: Pick<ChartOptions, 'spanMs' | 'end'>): HTMLElement {
  return limit > 0
    ? chart({ title, format: percent, top: 1, ...time, note: `of ${bytes(limit)}`, series: [{ name: 'used', values: values.map((value) => value && value / limit) }] })
    : chart({ title, format: bytes, ...time, note: 'without a limit', series: [{ name: 'used', values }] });
}
