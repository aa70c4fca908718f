// "Why is it slow?" for the whole cluster.
import type { Traffic } from '../../api/diagnostics.js';
import type { Page, Screen } from '../../frame/page.js';
import { monitorPanel } from '../../parts/monitor.js';
import { head, panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { commandRates } from './commands.js';
import { findingsOf, hints, remember, type Finding } from './hints.js';
import { HotKeysPanel } from './hotkeys.js';
import { gather, missing, reloadForNewNodes, type Gathered } from './nodes.js';
import { slowRequests, type SlowBody } from './requests.js';

const INTERVAL_MS = 5000;
/** The first interval is short, so that the screen fills quickly. */
const FIRST_INTERVAL_MS = 1000;

export function slow(page: Page): Screen {
  let requests: Gathered<SlowBody> | null = null;
  let traffic: Gathered<Traffic> | null = null;
  let counted: readonly Finding[] = [];
  let dueAt = 0;
  reloadForNewNodes(page.end);

  async function refresh(): Promise<void> {
    if (dueAt === Infinity) return;
    dueAt = Infinity;
    const began = performance.now();
    const ms = traffic?.replies.length ? INTERVAL_MS : FIRST_INTERVAL_MS;
    await Promise.all([readRequests(), readTraffic(ms)]);
    dueAt = began + (traffic?.replies.length ? ms : INTERVAL_MS);
  }

  async function readRequests(): Promise<void> {
    requests = await gather(page.cluster, 'v1/slow', { signal: page.end, patienceMs: 3000 });
    page.redraw();
  }

  async function readTraffic(ms: number): Promise<void> {
    const query = { duration: `${ms}ms` };
    traffic = await gather<Traffic>(page.cluster, 'v1/traffic', { query, signal: page.end, patienceMs: ms + 3000 });
    counted = remember(counted, findingsOf(traffic));
    page.redraw();
  }

  const requestsPanel = slowRequests(() => page.redraw(), () => void refresh());
  const commandsPanel = commandRates(() => page.redraw(), () => void refresh());
  const hotKeys = new HotKeysPanel(page);
  const monitor = monitorPanel(page);
  page.every(250, () => { if (performance.now() >= dueAt) void refresh(); });
  void refresh();

  function patterns(): Child {
    if (hotKeys.findings.length + counted.length > 0) return hints(hotKeys.findings, counted);
    return h('p.in.dim', !traffic ? 'Measuring…' : traffic.replies.length === 0 ? 'Unknown, because no node has reported its traffic.'
      : 'None observed. Some patterns show up only when you measure the hot keys.');
  }

  function coverage(): string {
    const { length } = page.cluster.nodes;
    return traffic?.failures.length === 0 && length > 1 ? ` Includes all ${length} nodes.` : '';
  }

  return {
    render: () => h('div.page', head('Why is it slow?', `What the clients are doing now, and where their time goes.${coverage()}`),
      h('div.missing', traffic && missing(traffic)),
      panel('Costly patterns', {}, patterns()),
      h('div.halves', commandsPanel(traffic), hotKeys.render()),
      requestsPanel(requests),
      monitor.render()),
    pause: monitor.pause,
  };
}
