// This page's subscriptions, and the messages that they receive.
import { subscribePath, type Subscription, type SubscriptionKind } from '../../api/channels.js';
import { keyOf } from '../../api/key.js';
import type { Schemas } from '../../api/types.js';
import type { Page } from '../../frame/page.js';
import { button, square } from '../../parts/buttons.js';
import { explain, refusal } from '../../parts/failures.js';
import { plainInput } from '../../parts/fields.js';
import { spell } from '../../parts/keynames.js';
import { panel } from '../../parts/panels.js';
import { excerpt, Tail, type Line } from '../../parts/tail.js';
import { tailView } from '../../parts/tailview.js';
import { h, type Child } from '../../view/elements.js';
import { rich } from '../../view/text.js';

const MAX_CHANNEL_LENGTH = 256;
const MAX_MESSAGE_LENGTH = 8192;
const KINDS: Readonly<Record<SubscriptionKind, string>> = { channel: 'Channel', pattern: 'Pattern', shard_channel: 'Sharded channel' };
const HINT = 'Subscribe to a channel, or to a pattern such as `orders.*` or `__keyevent@0__:*`. '
  + 'Subscriptions end when you leave this screen.';

export interface Messages {
  render(): Child;
  has(subscription: Subscription): boolean;
  toggle(subscription: Subscription): void;
  readonly pause: () => void;
}

export function messages(page: Page, changed: () => void): Messages {
  const tail = new Tail(page, parse);
  let subscriptions: readonly Subscription[] = [];
  let refused: unknown = null;
  let kind: SubscriptionKind = 'channel';
  let name = '';

  const isSame = (a: Subscription, b: Subscription): boolean => a.kind === b.kind && a.name === b.name;
  const has = (wanted: Subscription): boolean => subscriptions.some((one) => isSame(one, wanted));
  const connect = async (next: readonly Subscription[]): Promise<unknown> => {
    subscriptions = next;
    const failure = next.length > 0 ? await tail.start(subscribePath(next)) : tail.stop();
    changed();
    return failure ?? null;
  };
  const add = async (wanted: Subscription): Promise<void> => {
    const before = subscriptions.filter((one) => !isSame(one, wanted));
    refused = null;
    refused = await connect([...before, wanted]);
    // One refused name fails the whole stream, so the others are subscribed again.
    if (refused !== null) await connect(before);
  };
  const remove = (unwanted: Subscription): void => {
    refused = null;
    void connect(subscriptions.filter((one) => !isSame(one, unwanted)));
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const wanted = { kind, name: keyOf(name) };
    name = '';
    void add(wanted);
  };
  const type = (text: string): void => {
    name = text;
    page.redraw();
  };
  const choose = (event: Event): void => {
    kind = (event.target as HTMLSelectElement).value as SubscriptionKind;
  };

  const chip = (one: Subscription): HTMLElement => h('li', { key: `${one.kind} ${one.name}` },
    h('span.dim', KINDS[one.kind]), h('code.clip', h('bdi', spell(one.name))),
    square(`Unsubscribe from ${spell(one.name)}`, 'close', { kind: 'quiet small', onclick: () => remove(one) }));

  return {
    render: () => panel('Messages', {},
      h('div.in.subscriptions',
        h('form.row', { onsubmit: submit },
          h('select', { 'aria-label': 'Kind of subscription', onchange: choose },
            Object.entries(KINDS).map(([id, text]) => h('option', { value: id }, text))),
          plainInput('subscribe-name', name, type, { required: true, placeholder: 'Name', 'aria-label': 'Name to subscribe to' }),
          button('Subscribe', { type: 'submit', kind: 'primary' })),
        refused !== null && refusal('Not subscribed.', explain(refused)),
        subscriptions.length > 0 && h('ul.row', { 'aria-label': 'Subscriptions' }, subscriptions.map(chip)),
        tail.failure !== null && h('div', button('Subscribe again', { onclick: () => void connect(subscriptions) }))),
      tailView(tail, { name: 'messages', columns: ['Channel', 'Message'], idle: h('p.in.dim', rich(HINT)) })),
    has,
    toggle: (one) => (has(one) ? remove(one) : void add(one)),
    pause: () => tail.togglePause(),
  };
}

function parse(data: string): Line {
  const { channel, channel_encoding: channelEncoding, value, encoding } = JSON.parse(data) as Schemas['ChannelMessage'];
  return {
    time: new Date(),
    source: excerpt(channel, channelEncoding, MAX_CHANNEL_LENGTH),
    text: excerpt(value, encoding, MAX_MESSAGE_LENGTH),
  };
}
