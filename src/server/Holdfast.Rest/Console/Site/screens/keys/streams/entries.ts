// A page of a stream's entries, the newest first.
import { deleteEntry, NEWEST, OLDEST, type Entry, type EntryPage, type Place } from '../../../api/entries.js';
import { button, square } from '../../../parts/buttons.js';
import { plainInput } from '../../../parts/fields.js';
import { ACTIONS, blank, bones, table } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { clock } from '../../../view/text.js';
import { confirm } from '../dialogs/confirm.js';
import { textButton } from '../parts.js';
import { idCell, preview } from './cells.js';
import { showEntry } from './entry.js';
import { ID_OR_TIME, typedId } from './ids.js';
import type { OpenStream } from './open.js';

export function entriesPanel(stream: OpenStream, mayDelete: boolean): Child {
  const { page, stillSince, sought } = stream;
  if (page === null) return bones(5);
  if (stream.length === 0) return h('section.panel', blank('changes', 'This stream has no entries',
    'A stream and its groups remain after the last entry is deleted.'));
  const row = (entry: Entry): HTMLElement => h('tr', { key: entry.id },
    idCell(entry.id, () => void showEntry(stream.of, entry.id, entry)),
    h('td.wide', preview(entry)),
    mayDelete && h('td.r', square(`Delete entry ${entry.id}…`, 'trash', { kind: 'quiet small', onclick: () => remove(stream, entry) })));
  return h('section.panel',
    h('header', seek(stream), pager(stream, page),
      sought.isWrong && h('p.line.bad', { role: 'alert' }, ID_OR_TIME),
      stillSince && h('p.line', `These entries are large, so they don’t refresh automatically. Last loaded at ${clock(stillSince)}. `,
        textButton('Reload', () => stream.goTo()))),
    page.entries.length > 0
      ? table(['ID', 'Fields', ...(mayDelete ? [ACTIONS] : [])], page.entries.map(row), { 'aria-label': 'Entries' })
      : blank('search', 'No entries at or before that ID or time', 'All entries of this stream are newer.'));
}

function seek(stream: OpenStream): HTMLElement {
  const onsubmit = (event: Event): void => {
    event.preventDefault();
    const { text } = stream.sought;
    const id = typedId(text);
    stream.sought = { text, isWrong: id === null && text !== '' };
    stream.goTo(id !== null ? { from: id, to: 'older' } : text === '' ? NEWEST : undefined);
  };
  const label = 'Go to an ID or a time';
  return h('form.seek', { onsubmit }, icon('search'), plainInput('stream-seek', stream.sought.text, (text) => { stream.sought.text = text; },
    { type: 'search', placeholder: label, 'aria-label': label, 'aria-invalid': stream.sought.isWrong && 'true' }));
}

function pager(stream: OpenStream, { newer, older }: EntryPage): HTMLElement {
  // A disabled button would lose the focus.
  const turn = (label: string, place: Place | null): HTMLElement =>
    button(label, { kind: 'small', 'aria-disabled': place === null && 'true', onclick: () => { if (place) stream.goTo(place); } });
  return h('span.row.push', turn('Newest', newer && NEWEST), turn('Newer', newer), turn('Older', older), turn('Oldest', older && OLDEST));
}

function remove(stream: OpenStream, entry: Entry): void {
  const groups = stream.groups.length > 0
    ? ' Groups that have not read the entry will never receive it. If the entry is pending, it stays pending until it is acknowledged.'
    : '';
  confirm('Delete this entry?', [h('p', h('code', entry.id), `. This can’t be undone.${groups}`), h('div.inset', preview(entry))], 'Delete', 'deleted', async () => {
    await deleteEntry(stream.of, entry.id);
    stream.goTo();
    return `Deleted entry ${entry.id}`;
  });
}
