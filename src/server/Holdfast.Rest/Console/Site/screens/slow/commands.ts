// The commands of all nodes, by rate and latency.
import type { Traffic } from '../../api/diagnostics.js';
import { button, choice } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { badge, blank, bones, panel, table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { micros, num } from '../../view/text.js';
import type { Gathered } from './nodes.js';

const FIRST_ROWS = 10;

type Counted = Traffic['requests'][number] & { readonly blocking?: boolean };

interface Rate {
  readonly name: string;
  readonly blocking: boolean;
  perSecond: number;
  /** Microseconds that the calls take in each second. */
  busy: number;
  /** Percentiles can't be added up, so this is the highest of the nodes. */
  p99: number | null;
}

export const rate = (perSecond: number): string => (perSecond < 10 ? perSecond.toFixed(1) : num(Math.round(perSecond)));

export function commandRates(redraw: () => void, retry: () => void): (gathered: Gathered<Traffic> | null) => Child {
  let order: 'rate' | 'latency' = 'rate';
  let showsAll = false;
  const rank = (one: Rate): number => (order === 'rate' ? one.perSecond : one.blocking ? -1 : one.p99 ?? 0);

  function content(gathered: Gathered<Traffic> | null): Child {
    if (!gathered) return bones(4);
    if (gathered.replies.length === 0) return unread('The commands could not be read', gathered.failures[0]?.failure, retry);
    const rates = merge(gathered, (body) => body.commands).sort((a, b) => rank(b) - rank(a));
    return [
      h('dl.facts.totals', merge(gathered, (body) => body.requests).map(({ name, perSecond, p99 }) =>
        h('div', h('dt', `${name === 'reads' ? 'Reads' : 'Writes'}, all protocols`),
          h('dd.num', `${rate(perSecond)}/s`, p99 !== null && h('span.dim', `, p99 ${micros(p99)}`))))),
      rates.length === 0 ? blank('wait', 'No Redis commands in the last seconds')
        : table(['Redis command', ['Per second', 'r'], ['Mean', 'r'], ['Highest p99', 'r']],
          rates.slice(0, showsAll ? undefined : FIRST_ROWS).map(row), { 'data-hold': true }),
      !showsAll && rates.length > FIRST_ROWS && h('div.in.more',
        button(`Show all ${rates.length}`, { kind: 'small', onclick: () => { showsAll = true; redraw(); } })),
    ];
  }

  return (gathered) => panel('Commands', {
    tools: choice('Order of commands', [['rate', 'By rate'], ['latency', 'By latency']], order, (chosen) => { order = chosen; redraw(); }),
  }, content(gathered));
}

function merge({ replies }: Gathered<Traffic>, rowsOf: (body: Traffic) => readonly Counted[]): Rate[] {
  const rates = new Map<string, Rate>();
  for (const { body } of replies) {
    for (const { name, calls, mean_us, p99_us, blocking = false } of rowsOf(body)) {
      const sum = rates.get(name) ?? { name, blocking, perSecond: 0, busy: 0, p99: null };
      const perSecond = calls * 1000 / body.duration_ms;
      sum.perSecond += perSecond;
      sum.busy += perSecond * (mean_us ?? 0);
      if (p99_us !== null) sum.p99 = Math.max(sum.p99 ?? 0, p99_us);
      rates.set(name, sum);
    }
  }

  return [...rates.values()];
}

const row = ({ name, blocking, perSecond, busy, p99 }: Rate): HTMLElement => h('tr', { key: name },
  h('td', h('code', name.toUpperCase().replace('|', ' ')), blocking && [' ', badge('blocking')]),
  h('td.r', rate(perSecond)), h('td.r', p99 === null ? '–' : micros(busy / perSecond)), h('td.r', p99 === null ? '–' : micros(p99)));
