// What the cluster did, and who changed or was refused what.
import type { ClusterEvent, EventKind } from '../../api/events.js';
import { Problem } from '../../api/problem.js';
import { replaceAddress } from '../../frame/address.js';
import { link, type Page, type Screen } from '../../frame/page.js';
import { may } from '../../frame/rights.js';
import { button, choice } from '../../parts/buttons.js';
import { explain, refusal, unread } from '../../parts/failures.js';
import { blank, bones, head, table } from '../../parts/panels.js';
import { save } from '../../parts/saving.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { clock } from '../../view/text.js';
import { allEvents, History } from './history.js';

const REFRESH_MS = 5000;
const LEVELS = { warn: 'Warning:', bad: 'Failure:' };

export function events(page: Page): Screen {
  let chosen = new AbortController();
  let history = begin();
  let isSaving = false;

  function begin(): History {
    chosen.abort();
    chosen = new AbortController();
    const next = new History(kindOf(page.ask.get('kind')), AbortSignal.any([page.end, chosen.signal]), () => page.redraw());
    void next.refresh();
    return next;
  }

  const choose = (kind: EventKind | ''): void => {
    replaceAddress(link('events', { kind }));
    history = begin();
    page.redraw();
  };
  const download = async (): Promise<void> => {
    isSaving = true;
    page.redraw();
    try {
      save(await allEvents(history.kind, page.end), `events-${new Date().toISOString().slice(0, 10)}.jsonl`);
    } catch (failure) {
      toast(`Download failed: ${explain(failure).replaceAll('`', '')}`);
    }

    isSaving = false;
    page.redraw();
  };
  page.every(REFRESH_MS, () => void history.refresh());

  const tools = (): Child => h('header', choice('Kind', kindsFor(page), history.kind ?? '', choose), h('span.push', button('Download as JSON lines', {
    kind: 'quiet small', mark: 'load', disabled: isSaving || history.events.length === 0, 'aria-busy': isSaving && 'true', onclick: () => void download(),
  })));

  function list(): Child {
    const { events: shown, failure, next, isReadingOlder } = history;
    if (isMissing(failure)) return blank('events', 'This node has no events', 'It runs a version of Holdfast that does not record events.');
    if (failure !== null && shown.length === 0) return unread('The events could not be read', failure, () => void history.refresh());
    if (next === undefined) return bones(8);
    if (shown.length === 0) return blank('events', history.kind ? 'No events of this kind yet' : 'No events yet');
    return [
      failure !== null && refusal('Newer events could not be read.', explain(failure)),
      table(['Time', 'Event', ['User', 'desk']], shown.map(row)),
      next !== null && h('div.in', button('Show older events',
        { disabled: isReadingOlder, 'aria-busy': isReadingOlder && 'true', onclick: () => void history.readOlder() })),
    ];
  }

  return {
    render: () => h('div.page', head('Events',
      'Cluster activity, changes made by users, and refused requests. '
      + 'Events never contain values or secrets.'), h('section.panel', tools(), list())),
    moved: () => {
      if (kindOf(page.ask.get('kind')) === history.kind) return;
      history = begin();
    },
  };
}

const kindOf = (text: string | null): EventKind | null => (text === 'cluster' || text === 'data' || text === 'access' ? text : null);

function kindsFor(page: Page): readonly (readonly [EventKind | '', string])[] {
  const kinds: readonly (readonly [EventKind | '', string])[] = [['', 'All'], ['cluster', 'Cluster'], ['data', 'Data'], ['access', 'Access']];
  return may(page.session, 'admin') ? kinds : kinds.slice(0, -1);
}

const isMissing = (failure: unknown): boolean => failure instanceof Problem && (failure.status === 404 || failure.status === 501);

function row({ id, time, level, what, user, from }: ClusterEvent): HTMLElement {
  const at = new Date(time);
  const by = [user, from].filter(Boolean).join(', ');
  return h('tr', { key: id }, h('td.num', h('time', { datetime: time, title: at.toLocaleString() }, clock(at))),
    h('td.free', level !== 'info' && [h('span', { class: level }, icon(level), h('span.hush', LEVELS[level])), ' '], what, by && h('div.dim.narrow-only', by)),
    h('td.dim.desk.free', by));
}
