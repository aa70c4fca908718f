// Shows the elements of a hash, list, set or sorted set, with the controls to edit them.
import { COMMANDS_FOR } from '../../../api/edits.js';
import type { Filter } from '../../../api/elements.js';
import { keyOf } from '../../../api/key.js';
import type { ElementPage } from '../../../api/pages.js';
import type { Page } from '../../../frame/page.js';
import { locked } from '../../../frame/rights.js';
import { button, choice } from '../../../parts/buttons.js';
import { explain, unread } from '../../../parts/failures.js';
import { AS_TYPED, plainInput } from '../../../parts/fields.js';
import { blank, bones } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { clock, num, plural, rich } from '../../../view/text.js';
import { removeCollection } from '../dialogs/remove.js';
import { fact, outdated, textButton, type KeyActions } from '../parts.js';
import { mayChange, mayRunOn } from '../rights.js';
import { nounOf, PART_NAMES, TYPE_NAMES } from '../types.js';
import { expiryFact } from '../value/expiry.js';
import type { OpenKey } from '../value/open.js';
import { askToRemove, showElement } from './dialogs.js';
import { editElement } from './editor.js';
import { atIndex, FIRST, type OpenCollection, type Position } from './open.js';
import { elementTable, type RowActions } from './table.js';

const HASH_PARTS = [['name', 'Fields'], ['value', 'Values']] as const;

export function collectionPanel(page: Page, here: OpenKey, collection: OpenCollection, { changed, deleted }: KeyActions): Child {
  const { session } = page;
  const { of, length } = collection;
  const { key, type } = of;
  const noun = nounOf(type);
  const allows = (action: 'add' | 'change' | 'remove'): boolean => mayRunOn(session, COMMANDS_FOR[type][action], key);
  const written: OpenCollection['replace'] = (old, now) => {
    collection.replace(old, now);
    changed();
  };
  const actions: RowActions = {
    show: (element) => void showElement(type, element),
    edit: allows('change') ? (element) => editElement(page, of, element, (now) => written(element, now)) : null,
    remove: allows('remove') ? (element) => askToRemove(of, element, length === 1, () => written(element, null)) : null,
  };
  const add = (): void => editElement(page, of, null, (now) => written(null, now));
  return [
    h('div.row',
      h('dl.facts', fact('Type', TYPE_NAMES[type]), fact(`${PART_NAMES[type].name}s`, num(length)), expiryFact(session, here, changed)),
      h('span.row.push',
        mayChange(session, 'delete', key)
          && button('Delete…', { kind: 'quiet', mark: 'trash', onclick: () => removeCollection(key, plural(length, noun), deleted) }),
        allows('add') && button(`Add ${noun}…`, { mark: 'plus', onclick: add }))),
    outdated(here),
    h('section.panel.collection', { key: 'elements' },
      h('header', searchForm(collection, page.redraw), navigation(collection), status(collection, page.redraw)),
      body(collection, actions)),
    !allows('change') && locked(session, allows('add') ? `edit ${noun}s` : 'write'),
  ];
}

function searchForm(collection: OpenCollection, redraw: () => void): HTMLElement {
  const { typed, of: { type } } = collection;
  const search = (): void => {
    collection.search(typed.text === '' ? null : { text: keyOf(typed.text), part: typed.part });
    redraw();
  };
  const onsubmit = (event: Event): void => {
    event.preventDefault();
    search();
  };
  const oninput = (text: string): void => {
    typed.text = text;
    if (text === '' && collection.filter) search();
  };
  const choosePart = (part: Filter['part']): void => {
    typed.part = part;
    search();
  };
  const label = `Search ${typed.part === 'value' ? 'value' : nounOf(type)}s`;
  return h('form.finder', { onsubmit },
    h('div.seek', icon('search'),
      plainInput('element-search', typed.text, oninput, { type: 'search', placeholder: label, 'aria-label': label })),
    type === 'hash' && choice('Search in', HASH_PARTS, typed.part, choosePart));
}

function navigation(collection: OpenCollection): Child {
  const { previous, next, canJump } = collection;
  // A disabled button would lose the focus.
  const turn = (label: string, to: Position | null): HTMLElement =>
    button(label, { kind: 'small', 'aria-disabled': to === null && 'true', onclick: () => { if (to) collection.goTo(to); } });
  return (previous ?? next) && h('div.row.push', { key: 'pages', role: 'group', 'aria-label': 'Pages' },
    canJump && jumpForm(collection),
    turn('First', previous && FIRST), turn('Previous', previous), turn('Next', next), canJump && turn('Last', next && collection.last));
}

function jumpForm(collection: OpenCollection): HTMLElement {
  const onsubmit = (event: Event): void => {
    event.preventDefault();
    const index = Number(new FormData(event.target as HTMLFormElement).get('index'));
    collection.goTo(atIndex(index < 0 ? collection.length + index : Math.min(index, collection.length - 1)));
  };
  const label = collection.of.type === 'list' ? 'Go to index' : 'Go to rank';
  return h('form.jump', { onsubmit }, h('input', { ...AS_TYPED, name: 'index', type: 'number', placeholder: label, 'aria-label': label }));
}

function status(collection: OpenCollection, redraw: () => void): Child {
  const { page, filter, failure, isSearching, isPaused, isLive, loadedAt } = collection;
  if (page === null) return null;
  const stop = (): void => {
    collection.stop();
    redraw();
  };
  const action = isSearching ? textButton('Stop', stop)
    : isPaused ? textButton('Continue', () => collection.resume())
    : textButton('Reload', () => collection.goTo());
  const text = filter ? progress(collection, page)
    : `This page is large, so it doesn’t refresh automatically. Last loaded at ${clock(loadedAt)}.`;
  return [
    !isLive && h('p.line', { key: 'status' }, h('span', { role: 'status', 'aria-busy': isSearching && 'true' }, text), ' ', action),
    failure !== null && h('p.line.bad', { role: 'alert' }, 'The elements could not be loaded: ', rich(explain(failure))),
  ];
}

function progress({ of, length, isSearching, isPaused, previous }: OpenCollection, { elements, examined, next }: ElementPage): string {
  const matches = plural(elements.length, 'match', 'matches');
  const scanned = `${num(Math.min(examined, length))} of ${plural(length, nounOf(of.type))}`;
  if (isSearching) return `Searching: ${matches} in ${scanned}.`;
  if (isPaused) return `Stopped: ${matches} in ${scanned}.`;
  return next === null && previous === null ? `${matches} in ${plural(length, nounOf(of.type))}.` : `${matches} on this page.`;
}

function body(collection: OpenCollection, actions: RowActions): Child {
  const { page, failure, filter, of: { type } } = collection;
  if (page === null) return failure === null ? bones(5) : unread('The elements could not be loaded', failure, () => collection.goTo());
  if (page.elements.length > 0) return elementTable(type, page.elements, actions);
  if (collection.isSearching) return bones(3);
  return filter && page.next === null
    && blank('search', collection.previous ? 'No more matches' : 'No matches', 'The search is case-sensitive, and has no wildcards.');
}
