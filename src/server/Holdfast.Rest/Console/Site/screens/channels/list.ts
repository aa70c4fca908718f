import { MAX_COUNTED, readChannels, type Channel, type Channels, type Subscription } from '../../api/channels.js';
import type { Page } from '../../frame/page.js';
import { button, choice } from '../../parts/buttons.js';
import { explain, refusal, unread } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { spell } from '../../parts/keynames.js';
import { ACTIONS, blank, bones, panel, table } from '../../parts/panels.js';
import { poll } from '../../parts/polling.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { num, plural } from '../../view/text.js';
import type { Messages } from './messages.js';

const MAX_ROWS = 100;
const TYPING_MS = 250;
const KINDS = [['channel', 'Regular'], ['shard_channel', 'Sharded']] as const;

/** The channels that have subscribers. */
export function channelList(page: Page, own: Messages): { render(): Child; refresh(): void } {
  let kind: (typeof KINDS)[number][0] = 'channel';
  let part = '';
  let known: Channels | null = null;
  let typing = 0;

  const polled = poll(page, (signal) => readChannels(kind === 'shard_channel', part, { signal }), (found) => { known = found; });
  const search = (text: string): void => {
    clearTimeout(typing);
    typing = setTimeout(() => {
      part = text;
      polled.refresh();
    }, TYPING_MS);
  };
  const choose = (next: typeof kind): void => {
    [kind, known] = [next, null];
    polled.refresh();
    page.redraw();
  };

  function row({ name, subscribers }: Channel): HTMLElement {
    const subscription: Subscription = { kind, name };
    const action = own.has(subscription) ? 'Unsubscribe' : 'Subscribe';
    const onclick = (): void => own.toggle(subscription);
    return h('tr', { key: name },
      h('td', h('div.mono.clip', { title: spell(name) }, h('bdi', spell(name)))),
      h('td.r', subscribers === null ? h('span.dim', 'unknown') : num(subscribers)),
      h('td.r', button(action, { kind: 'small', 'aria-label': `${action}: ${spell(name)}`, onclick })));
  }

  function body(): Child {
    if (!known) return polled.failure === null ? bones(4) : unread('The channels could not be listed', polled.failure, polled.refresh);
    const notes = notesOn(known);
    return [
      polled.failure !== null && h('div.in', refusal('This list is out of date.', explain(polled.failure))),
      known.total > 0
        ? table(['Channel', ['Subscribers', 'r'], ACTIONS], known.channels.slice(0, MAX_ROWS).map(row))
        : part === '' ? blank('channels', 'No channels have subscribers') : blank('search', 'No channels match'),
      notes && h('p.in.dim.pages', notes),
    ];
  }

  return {
    render: () => panel('Active channels', { tools: choice('Kind of channels', KINDS, kind, choose) },
      h('div.tail-tools', h('div.seek', icon('search'), plainInput('channels-search', '', search,
        { type: 'search', 'data-search': true, placeholder: 'Search…', 'aria-label': 'Search the channels' }), h('kbd', '/'))),
      body()),
    refresh: polled.refresh,
  };
}

const notesOn = ({ total, patterns }: Channels): string => [
  total > MAX_ROWS && `Showing the ${MAX_ROWS} with the most subscribers, out of `
    + `${total > MAX_COUNTED ? `the first ${num(MAX_COUNTED)} of ` : ''}${num(total)} channels. Search to find others.`,
  patterns > 0 && `Clients also subscribe to ${plural(patterns, 'pattern')}. Those subscribers are not counted here.`,
].filter(Boolean).join(' ');
