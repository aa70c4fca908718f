// A stream's groups, and the consumers and pending entries of one of them.
import { acknowledge, type Consumer, type Group, type Members, type Pending } from '../../../api/groups.js';
import type { Key } from '../../../api/key.js';
import { button } from '../../../parts/buttons.js';
import { ACTIONS, blank, bones, table, unknown } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { num, plural, span } from '../../../view/text.js';
import { confirm } from '../dialogs/confirm.js';
import { textButton } from '../parts.js';
import { idCell, pick, spelled } from './cells.js';
import { showEntry } from './entry.js';
import type { OpenStream } from './open.js';

export function groupsPanels(stream: OpenStream, mayWrite: boolean): Child {
  const { groups, members, most } = stream;
  if (groups.length === 0) return h('section.panel', blank('users', 'This stream has no groups',
    'A consumer group distributes entries among its consumers. Create one with `XGROUP CREATE`.'));
  const row = ({ name, consumers, pending, lag, lastDelivered }: Group): HTMLElement => h('tr', { key: name, 'aria-selected': name === members?.place.group && 'true' },
    nameCell(name, name === members?.place.group, () => stream.showPending({ group: name, consumer: null, after: null })),
    h('td.r.loose', num(consumers)), h('td.r', num(pending)), h('td.r', lag === null ? unknown() : num(lag)),
    lastDelivered === '0-0' ? h('td.dim', 'nothing') : idCell(lastDelivered));
  const shown = groups.slice(0, most.groups);
  return [
    h('section.panel', table(['Group', ['Consumers', 'r loose'], ['Pending', 'r'], ['Lag', 'r'], 'Last delivered'], shown.map(row), { 'aria-label': 'Groups' }),
      more(shown.length, groups.length, 'group', () => stream.showMore('groups')),
      h('footer', 'Pending entries were delivered and not yet acknowledged. Lag is the number of entries not yet delivered',
        shown.some(({ lag }) => lag === null) ? '; it can be unknown after entries are deleted or the group’s position is changed.' : '.')),
    members ? [consumersPanel(stream, members), pendingPanel(stream, members, mayWrite)] : bones(3),
  ];
}

const nameCell = (name: Key, isChosen: boolean, choose: () => void): HTMLElement => h('td.name', pick(spelled(name), choose, isChosen));

const more = (shown: number, count: number, what: string, showMore: () => void): Child =>
  shown < count && h('footer.row', `${plural(shown, what)} of ${num(count)}. `, button('Show more', { kind: 'small', onclick: showMore }));

const heading = (...words: readonly Child[]): HTMLElement => h('h2.clip', words);

function consumersPanel(stream: OpenStream, { place, consumers }: Members): HTMLElement {
  const row = ({ name, pending, idleMs }: Consumer): HTMLElement => h('tr', { key: name, 'aria-selected': name === place.consumer && 'true' },
    nameCell(name, name === place.consumer, () => stream.showPending({ ...place, consumer: name === place.consumer ? null : name, after: null })),
    h('td.r', num(pending)), h('td.r', span(idleMs)));
  const shown = consumers.slice(0, stream.most.consumers);
  return h('section.panel', h('header', heading('Consumers of ', spelled(place.group))),
    shown.length > 0 ? table(['Consumer', ['Pending', 'r'], ['Idle', 'r']], shown.map(row), { 'aria-label': 'Consumers' })
      : h('p.in.dim', 'No consumer has read from this group yet.'),
    more(shown.length, consumers.length, 'consumer', () => stream.showMore('consumers')));
}

function pendingPanel(stream: OpenStream, { place, pending, hasMore }: Members, mayWrite: boolean): HTMLElement {
  const row = (one: Pending): HTMLElement => h('tr', { key: one.id },
    idCell(one.id, () => void showEntry(stream.of, one.id), h('div.tight.mono', spelled(one.consumer))),
    h('td.name.loose', h('span.mono', spelled(one.consumer))), h('td.r', span(one.idleMs)), h('td.r', num(one.deliveries)),
    mayWrite && h('td.r', button([h('span.loose', 'Acknowledge…'), h('span.tight', icon('ok'))],
      { kind: 'small', 'aria-label': `Acknowledge ${one.id}…`, title: 'Acknowledge…', onclick: () => askToAcknowledge(stream, place.group, [one]) })));
  const turn = (label: string, isPossible: boolean, after: string | null): HTMLElement =>
    button(label, { kind: 'small', 'aria-disabled': !isPossible && 'true', onclick: () => { if (isPossible) stream.showPending({ ...place, after }); } });
  return h('section.panel',
    h('header', heading('Pending for ', spelled(place.consumer ?? place.group)),
      place.consumer !== null && textButton('Show all consumers', () => stream.showPending({ ...place, consumer: null, after: null })),
      h('span.row.push',
        mayWrite && pending.length > 1 && button(`Acknowledge these ${pending.length}…`, { kind: 'small', onclick: () => askToAcknowledge(stream, place.group, pending) }),
        (hasMore || place.after !== null) && [turn('Oldest', place.after !== null, null), turn('Newer', hasMore, pending.at(-1)?.id ?? null)])),
    pending.length > 0
      ? table(['ID', ['Consumer', 'loose'], ['Idle', 'r'], ['Deliveries', 'r'], ...(mayWrite ? [ACTIONS] : [])], pending.map(row), { 'aria-label': 'Pending entries' })
      : h('p.in.dim', place.after === null ? 'Nothing is pending.' : 'There are no newer pending entries.'));
}

function askToAcknowledge(stream: OpenStream, group: Key, pending: readonly Pending[]): void {
  const ids = pending.map(({ id }) => id);
  const [which, it] = ids.length === 1 ? [h('code', ids[0]), 'it'] : [['the listed entries (', h('code', ids[0]), ' to ', h('code', ids.at(-1)), ')'], 'them'];
  const text = h('p', 'The group ', h('code', spelled(group)), ' will count ', which,
    ` as done and never deliver ${it} again, even if no consumer has finished processing ${it}. `
    + 'Nothing is deleted from the stream.');
  confirm(ids.length === 1 ? 'Acknowledge this entry?' : `Acknowledge ${ids.length} entries?`, text, 'Acknowledge', 'acknowledged', async () => {
    const count = await acknowledge(stream.of, group, ids);
    stream.goTo();
    return count === 0 ? 'The entries were no longer pending' : `Acknowledged ${plural(count, 'entry', 'entries')}`;
  });
}
