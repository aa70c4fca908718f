// The totals of a memory report, how far they can be trusted, its types and its largest keys.
import type { MemoryReport } from '../../api/diagnostics.js';
import { choice } from '../../parts/buttons.js';
import { inset } from '../../parts/failures.js';
import { keyLink } from '../../parts/keylinks.js';
import { badge, panel, table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, num, percent, plural, span } from '../../view/text.js';
import { typeName } from '../keys/types.js';
import { count, share, size, sizeWithMargin, sum } from './figures.js';

const SHOWN_KEYS = 10;
/** If the estimate differs from the cluster's counters by more than this, a few large keys have distorted the sample. */
const MAX_DEVIATION = 0.1;

export function summary(report: MemoryReport, when: string): Child {
  const { exact, complete, total_bytes: actual, total_keys: keys } = report;
  const usages = report.types.map(({ usage }) => usage);
  const estimate = sum(usages, 'bytes');
  const fact = (name: string, value: string): Child => h('div', h('dt', name), h('dd.num', value));
  return h('section.panel', h('div.in.stack',
    h('dl.facts',
      fact('Size of one replica', actual === null || exact ? size(estimate, exact) : bytes(actual)),
      fact('Keys', keys === null || exact ? count(sum(usages, 'keys'), exact) : num(keys)),
      fact('Size without TTL', size(sum(usages, 'bytes_without_ttl'), exact)),
      fact('Keys without TTL', count(sum(usages, 'keys_without_ttl'), exact))),
    h('p.dim', badge(exact ? 'Exact' : complete ? 'Estimate' : 'Incomplete', complete ? 'ok' : 'warn'), ' ', method(report, when),
      actual === null && ' Only the keys that you may read are included.'),
    complete && !exact && actual !== null
      && (!hasMargins(report) || Math.abs(estimate - actual) > actual * MAX_DEVIATION) && inset('warn',
      `The sample suggests ${bytes(estimate)}, but the cluster holds ${bytes(actual)}. It has probably `
      + `${estimate < actual ? 'missed' : 'overrated'} a few very large keys. Measure all keys to find them.`)));
}

/** The node leaves out all margins if the cluster's counters contradict them. */
function hasMargins({ types }: MemoryReport): boolean {
  return types.some(({ usage }) => usage.margin_bytes !== null);
}

function method(report: MemoryReport, when: string): string {
  const { exact, complete, progress, measured_keys: measured } = report;
  if (exact) return `Every key was measured at ${when}.`;
  return complete
    ? `Figures with ≈ come from a random sample of ${plural(measured, 'key')}, taken at ${when}.`
      + (hasMargins(report) ? ' The margins (±) have 95% confidence.' : '')
    : `Figures with ≈ are extrapolated from the first ${percent(progress)} of the analysis. `
      + 'Keys that share a hash tag may be missing or overrated.';
}

export function typeTable({ types, exact }: MemoryReport): Child {
  const total = sum(types.map(({ usage }) => usage), 'bytes');
  return panel('By type', {}, table(['Type', ['Size', 'r'], ['Share', 'desk'], ['Keys', 'r']], types.map(({ type, usage }) =>
    h('tr', { key: type }, h('td', typeName(type)), h('td.r', sizeWithMargin(usage, exact)), h('td.desk', share(usage.bytes, total)),
      h('td.r', count(usage.keys, exact))))));
}

export function largestKeys(redraw: () => void): (report: MemoryReport) => Child {
  let filter: 'all' | 'lasting' = 'all';
  return ({ largest, exact }) => {
    const shown = largest.filter(({ ttl_ms }) => filter === 'all' || ttl_ms === null).slice(0, SHOWN_KEYS);
    const tools = choice('Keys', [['all', 'All'], ['lasting', 'Without TTL']], filter, (chosen) => { filter = chosen; redraw(); });
    return panel(exact ? 'Largest keys' : 'Largest keys in the sample', { tools },
      shown.length === 0 ? h('p.in.dim', 'All measured keys have a TTL.')
        : table(['Key', ['Size', 'r'], ['Type', 'desk'], ['TTL', 'r']], shown.map((one) => h('tr',
          h('td.long', keyLink(one.key)), h('td.r', bytes(one.bytes)),
          h('td.desk.num', typeName(one.type), one.elements !== null && h('span.dim', ` of ${num(one.elements)}`)),
          h('td.r', one.ttl_ms === null ? h('span.dim', 'none') : span(one.ttl_ms))))));
  };
}
