// Pub/sub: the channels that have subscribers, this page's own subscriptions, and a form to publish.
import type { Page, Screen } from '../../frame/page.js';
import { head } from '../../parts/panels.js';
import { h } from '../../view/elements.js';
import { channelList } from './list.js';
import { messages } from './messages.js';
import { publishForm } from './publish.js';

export function channels(page: Page): Screen {
  const received = messages(page, () => list.refresh());
  const list = channelList(page, received);
  const form = publishForm(page);
  return {
    render: () => h('div.page',
      head('Channels', 'Pub/sub across the whole cluster. Messages are not stored, so you see only those sent after you subscribe.'),
      h('div.channels', list.render(), h('div.talk', received.render(), form()))),
    pause: received.pause,
  };
}
