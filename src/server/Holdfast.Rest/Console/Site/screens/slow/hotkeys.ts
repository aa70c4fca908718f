// Measures the hot keys on all nodes, on request. The nodes track keys only while the requests are open.
import type { HotKeys, KeyName } from '../../api/diagnostics.js';
import { Problem } from '../../api/problem.js';
import type { Page } from '../../frame/page.js';
import { button } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { keyLink, storedKey } from '../../parts/keylinks.js';
import { blank, panel, table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, clock, percent, plural } from '../../view/text.js';
import { rate } from './commands.js';
import { findingsOf, type Finding } from './hints.js';
import { gather, missing, type Gathered } from './nodes.js';

const SECONDS = 5;
const SHOWN_KEYS = 10;

interface HotKey { readonly key: KeyName; readonly partition: number; perSecond: number; writes: number; bytes: number }

export class HotKeysPanel {
  findings: readonly Finding[] = [];
  private result: Gathered<HotKeys> | null = null;
  private measuredAt = new Date();
  private isMeasuring = false;

  constructor(private readonly page: Page) {}

  render(): Child {
    const measure = button(this.isMeasuring ? 'Measuring…' : `Measure for ${SECONDS} s`, {
      kind: 'small primary', 'aria-busy': this.isMeasuring && 'true', onclick: () => void this.measure(),
    });
    return panel('Hot keys', { tools: measure }, this.content());
  }

  private async measure(): Promise<void> {
    if (this.isMeasuring) return;
    this.isMeasuring = true;
    this.page.redraw();
    // Keys below a node's first ten can still be among the cluster's.
    const query = { duration: `${SECONDS}s`, limit: 200 };
    this.result = await gather(this.page.cluster, 'v1/hotkeys', { query, signal: this.page.end, patienceMs: (SECONDS + 5) * 1000 });
    [this.findings, this.measuredAt, this.isMeasuring] = [findingsOf(this.result), new Date(), false];
    this.page.redraw();
  }

  private content(): Child {
    const { result } = this;
    if (!result) {
      return h('p.in.dim', 'A measurement finds the busiest keys, writes that span partitions, clients that send one write at a time, '
        + 'and very large values. The nodes track keys only while it runs.');
    }

    if (result.replies.length === 0) {
      const failure = result.failures[0]?.failure;
      return failure instanceof Problem && failure.code === 'forbidden'
        ? blank('lock', 'You don’t have permission to measure hot keys', 'This needs the rule `+hotkeys`.')
        : unread('The hot keys could not be measured', failure, () => void this.measure());
    }

    const commands = result.replies.reduce((sum, { body }) => sum + body.commands, 0);
    const keys = merge(result).sort((a, b) => b.perSecond - a.perSecond).slice(0, SHOWN_KEYS);
    return [
      h('p.totals.dim', { role: 'status' }, `${plural(commands, 'command')} on keys in the ${SECONDS} s before ${clock(this.measuredAt)}.`,
        result.replies.some(({ body }) => !body.exact) && ' There were too many keys to count all, so the figures may be too low.',
        commands > 0 && keys.length === 0 && ' You may not read any of their keys.'),
      result.failures.length > 0 && h('div.in', missing(result)),
      keys.length > 0 && table(
        ['Key', ['Per second', 'r'], ['Writes', 'r'], ['Transferred', 'r desk'], ['Partition', 'r roomy']], keys.map(row)),
    ];
  }
}

function merge({ replies }: Gathered<HotKeys>): HotKey[] {
  const keys = new Map<string, HotKey>();
  for (const { body } of replies) {
    const seconds = body.duration_ms / 1000;
    for (const one of body.keys) {
      const sum = keys.get(storedKey(one.key)) ?? { key: one.key, partition: one.partition, perSecond: 0, writes: 0, bytes: 0 };
      sum.perSecond += one.commands / seconds;
      sum.writes += one.writes / seconds;
      sum.bytes += one.bytes / seconds;
      keys.set(storedKey(one.key), sum);
    }
  }

  return [...keys.values()];
}

const row = (one: HotKey): HTMLElement => h('tr', h('td.long', keyLink(one.key)), h('td.r', rate(one.perSecond)),
  h('td.r', percent(one.writes / one.perSecond)), h('td.r.desk', `${bytes(one.bytes)}/s`), h('td.r.roomy', one.partition));
