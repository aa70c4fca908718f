import { Handover, OVERLAP_MS } from '../parts/handover.js';
import { same } from './run.js';

/** Sends events at their times. The new stream starts at 0, and the old one ends after the overlap. */
function hand(events, lagMs) {
  const shown = [];
  let [now, gaps] = [0, 0];
  const handover = new Handover(() => gaps++, () => now);
  const steps = [[OVERLAP_MS, () => shown.push(...handover.end())]];
  for (const [at, data] of events) {
    if (at < OVERLAP_MS) steps.push([at, () => { shown.push(data); handover.fromOld([data]); }]);
    if (at >= 0) steps.push([at + lagMs, () => shown.push(...handover.fromNew([data]))]);
  }

  for (const [at, step] of steps.sort((a, b) => a[0] - b[0])) {
    now = at;
    step();
  }

  return { shown, gaps };
}

const times = (random) => random.some(12, () => random.below(3 * OVERLAP_MS) - OVERLAP_MS / 2).sort((a, b) => a - b);

export default {
  'different events are shown once, without a gap'(random) {
    const events = times(random).map((at, i) => [at, `${i}`]);
    same(hand(events, random.below(OVERLAP_MS / 2)), { shown: events.map(([, data]) => data), gaps: 0 }, 'the result');
  },

  'identical events are all shown, or a gap is'(random) {
    const events = times(random).map((at) => [at, random.one(['a', 'b'])]);
    const { shown, gaps } = hand(events, random.below(OVERLAP_MS / 2));
    if (gaps !== 1) same({ shown, gaps }, { shown: events.map(([, data]) => data), gaps: 0 }, 'the result');
  },
};
