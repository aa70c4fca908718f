// "Why is it slow?" for the whole cluster.
import type { Page, Screen } from '../../frame/page.js';
import { head } from '../../parts/panels.js';
import { h } from '../../view/elements.js';
import { gather, missing, type Gathered } from './nodes.js';
import { slowRequests, type SlowBody } from './requests.js';

const REFRESH_MS = 5000;

export function slow(page: Page): Screen {
  let requests: Gathered<SlowBody> | null = null;
  let isReading = false;

  async function refresh(): Promise<void> {
    if (isReading) return;
    isReading = true;
    requests = await gather(page.cluster, 'v1/slow', { signal: page.end });
    isReading = false;
    page.redraw();
  }

  const requestsPanel = slowRequests(() => page.redraw(), () => void refresh());
  page.every(REFRESH_MS, () => void refresh());
  void refresh();

  return {
    render: () => h('div.page', head('Why is it slow?',
      requests?.failures.length === 0 && `Includes all ${page.cluster.nodes.length} nodes.`),
      requests && missing(requests),
      requestsPanel(requests)),
  };
}
