import type { StandbyBody } from '../../api/cluster.js';
import { type Level, panel, state } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { clock, span } from '../../view/text.js';

const STATES: Readonly<Record<StandbyBody['state'], readonly [level: Level, text: string]>> = {
  connecting: ['wait', 'Connecting'],
  copying: ['wait', 'Taking a full copy'],
  following: ['ok', 'Following'],
  failing: ['bad', 'Failing'],
  diverged: ['bad', 'Diverged'],
  'taking-over': ['wait', 'Taking over'],
};

const lagText = (ms: number): string => (ms < 1000 ? `${ms} ms` : span(ms));

/** Nothing on a primary. */
export function standbyPanel(standby: StandbyBody | null | undefined): Child {
  if (!standby) return null;
  const { primary, lag_ms: lag, data_until: until } = standby;
  const facts: readonly (readonly [string, Child])[] = [
    ['Primary', primary.replaceAll(',', ', ')],
    ['State', state(...STATES[standby.state])],
    ['Lag', typeof lag === 'number' ? lagText(lag) : 'unknown'],
    ['Has all writes up to', until ? clock(new Date(until)) : 'no complete copy'],
  ];
  return panel('Standby', {}, h('div.in', h('dl.facts', facts.map(([name, value]) => h('div', h('dt', name), h('dd.num', value))))));
}
