// What is wrong and what to do; then the load, and who leads what.
import { type KeyspaceBody, readKeyspaces } from '../../api/etcd.js';
import { readLoad, type LoadBody, type LoadSpan } from '../../api/load.js';
import { judge } from '../../cluster/verdict.js';
import { troublesOf } from '../../cluster/troubles.js';
import { may } from '../../frame/rights.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { loggedOutSince } from '../../frame/session.js';
import { command, go } from '../../parts/buttons.js';
import { panel } from '../../parts/panels.js';
import { hintsPanel } from '../../parts/resize.js';
import { h, type Child } from '../../view/elements.js';
import { now } from '../../cluster/live.js';
import { home } from '../../api/nodes.js';
import { figures } from './figures.js';
import { keyspacesPanel } from './keyspaces.js';
import { nodesPanel } from './nodes.js';
import { standbyPanel } from './standby.js';
import { speak, trouble } from './troubles.js';

const REFRESH_MS = 7500;

export function overview(page: Page): Screen {
  let span: LoadSpan = '15m';
  let load: LoadBody | null = null;
  let keyspaces: readonly KeyspaceBody[] = [];
  const read = async (): Promise<void> => {
    const asked = span;
    const question = { signal: page.end };
    const [answer, listed] = await Promise.all([readLoad(asked, question).catch(() => null), readKeyspaces(question).catch(() => null)]);
    keyspaces = listed ?? keyspaces;
    if (answer && asked === span) {
      load = answer;
      page.redraw();
    }
  };
  const choose = (next: LoadSpan): void => {
    span = next;
    void read();
    page.redraw();
  };
  page.every(REFRESH_MS, () => void read());
  void read();

  return {
    render: () => {
      const { cluster } = page;
      const verdict = judge(cluster, now());
      return h('div.page', speak(verdict), troublesOf(cluster).map(trouble), standbyPanel(cluster.about.standby), hintsPanel(page),
        cluster.isEmpty && keyspaces.length === 0 && verdict.level === 'ok' && !cluster.about.standby ? firstKey(page) : null,
        figures(cluster, load, now().silentSince !== null || loggedOutSince() !== null, span, choose), nodesPanel(cluster, load),
        keyspacesPanel(keyspaces));
    },
  };
}

function firstKey(page: Page): Child {
  const { host, hostname, port } = new URL(home);
  return panel('Write the first key', { text: 'Any node accepts any request, over HTTP or the Redis protocol.' }, h('div.in.stack',
    command(`curl -X PUT ${host}/v1/kv/greeting -d hello`), command(`redis-cli -h ${hostname} -p ${port || 80} SET greeting hello`),
    may(page.session, 'write') && h('div', go('Create a key here…', link('keys', { new: 1 }), { kind: 'primary' }))));
}
