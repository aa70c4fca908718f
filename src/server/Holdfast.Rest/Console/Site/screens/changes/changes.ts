// Changes of keys as they happen, the newest first.
import { databaseOf, nameOf } from '../../api/databases.js';
import { NO_KEY, type Key } from '../../api/key.js';
import { replaceAddress } from '../../frame/address.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { button } from '../../parts/buttons.js';
import { unread } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { prefixParameters, readLink, spellName, typedPrefixes } from '../../parts/keynames.js';
import { blank, bones, head } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { num, span } from '../../view/text.js';
import { Feed, MOST_ROWS } from './feed.js';
import { columns, row } from './rows.js';

const DRAW_MS = 250;
/** Drawing takes a tenth of the time at most, however slow the machine is. */
const REST_OVER_WORK = 10;
const TYPING_MS = 300;
/** From here on a figure says more than the rows that fly by. */
const MANY_A_SECOND = 20;

export function changes(page: Page): Screen {
  let prefix = readLink(page.ask).prefix;
  let isPaused = false;
  let showsValues = true;
  let drawing = 0;
  let typing = 0;
  let rate = 0;
  let counted = 0;
  let countedAt = performance.now();

  let restMs = DRAW_MS;

  const feed = new Feed(() => { drawing ||= setTimeout(draw, restMs); });
  const draw = (): void => {
    const began = performance.now();
    drawing = 0;
    page.redraw();
    restMs = Math.max(DRAW_MS, (performance.now() - began) * REST_OVER_WORK);
  };
  const settle = (): void => {
    if (isPaused) feed.rest('paused');
    else if (document.hidden) feed.rest('hidden');
    else feed.start(prefix);
  };
  const pause = (): void => {
    isPaused = !isPaused;
    settle();
    page.redraw();
  };
  const seek = (next: Key): void => {
    prefix = next;
    replaceAddress(link('changes', prefixParameters(prefix)));
    settle();
    page.redraw();
  };
  const type = (text: string): void => {
    clearTimeout(typing);
    typing = setTimeout(() => seek(typedPrefixes(text, prefix)[0]), TYPING_MS);
  };
  const showValues = (event: Event): void => {
    showsValues = (event.target as HTMLInputElement).checked;
    page.redraw();
  };

  document.addEventListener('visibilitychange', settle, { signal: page.end });
  page.every(1000, () => {
    const [before, now] = [rate, performance.now()];
    rate = Math.round((feed.count - counted) / (now - countedAt) * 1000);
    counted = feed.count;
    countedAt = now;
    if (rate !== before) page.redraw();
  });
  settle();

  const tools = (): Child => h('header',
    h('div.seek', icon('search'),
      plainInput('changes-prefix', spellName(prefix), type, { type: 'search', 'data-search': true, placeholder: 'Filter by key prefix…',
        'aria-label': 'Prefix' }), h('kbd', '/')),
    button(isPaused ? 'Resume' : 'Pause', { mark: isPaused ? 'play' : 'pause', kind: isPaused ? 'primary' : '', onclick: pause }),
    h('label.check', h('input', { type: 'checkbox', checked: showsValues, onchange: showValues }), 'Values'),
    h('span.push.dim.num', { role: feed.state.kind !== 'live' && 'status' }, describe()));

  function describe(): string {
    const { state } = feed;
    switch (state.kind) {
      case 'opening': return 'Connecting…';
      case 'paused': return 'Paused. The cluster keeps changes for about 10 minutes.';
      case 'lost': return `Connection lost. Retrying in ${span(state.until.getTime() - Date.now())}.`;
      case 'refused': return 'Stopped';
      case 'full': return 'Paused briefly: changes are arriving faster than this page can show them';
      default: return rate > MANY_A_SECOND
        ? `Live, ${num(rate)} per second, showing the last ${MOST_ROWS}`
        : `Live, showing the last ${MOST_ROWS}`;
    }
  }

  function list(): Child {
    if (feed.state.kind === 'refused') return unread('The changes can’t be watched', feed.state.failure, settle);
    const rows = feed.rows.filter(({ what }) => !('key' in what) || what.key.startsWith(prefix));
    if (rows.length > 0) return h('ol.flow', { 'aria-label': 'Changes, newest first' }, columns(), rows.map((one) => row(one, prefix, showsValues)));
    if (feed.state.kind === 'opening') return bones(4);
    const waiting = nameOf(prefix) === NO_KEY
      ? 'Changes appear here as they happen.'
      : `Waiting for changes to keys with the prefix \`${spellName(prefix)}\`.`;
    return blank('changes', 'Nothing has changed yet', waiting);
  }

  const scope = (): string => (databaseOf(prefix) === 0 ? '' : ` in database ${databaseOf(prefix)}`);

  return {
    render: () => h('div.page', head('Changes', `Live changes to keys${scope()}, newest first. Keys of etcd keyspaces are not included.`),
      h('section.panel', tools(), list())),
    moved: () => {
      const next = readLink(page.ask).prefix;
      if (next !== prefix) seek(next);
    },
    leave: () => feed.stop(),
    pause,
  };
}
