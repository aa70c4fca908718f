// What a stream holds, and what can be done with it.
import type { Session } from '../../../api/session.js';
import { locked } from '../../../frame/rights.js';
import { button, choice } from '../../../parts/buttons.js';
import { h, type Child } from '../../../view/elements.js';
import { num, plural } from '../../../view/text.js';
import { removeCollection } from '../dialogs/remove.js';
import { fact, outdated, type KeyActions } from '../parts.js';
import { mayChange, mayRunOn } from '../rights.js';
import { expiryFact } from '../value/expiry.js';
import type { OpenKey } from '../value/open.js';
import { askForEntry } from './add.js';
import { entriesPanel } from './entries.js';
import { groupsPanels } from './groups.js';
import type { OpenStream, Part } from './open.js';
import { askToTrim } from './trim.js';

const PARTS: readonly (readonly [Part, string])[] = [['entries', 'Entries'], ['groups', 'Groups']];

export function streamPanel(session: Session, here: OpenKey, stream: OpenStream, { changed, deleted }: KeyActions): Child {
  const { length, groups, part } = stream;
  const allows = (command: string): boolean => mayRunOn(session, [command], here.key);
  const has = `${plural(length, 'entry', 'entries')}${groups.length > 0 ? ` and ${plural(groups.length, 'group')}` : ''}`;
  return [
    h('dl.facts', fact('Type', 'stream'), fact('Entries', num(length)), fact('Groups', num(groups.length)),
      groups.length > 0 && fact('Pending', num(groups.reduce((sum, group) => sum + group.pending, 0))), expiryFact(session, here, changed)),
    outdated(here),
    h('div.row', { key: 'acts' }, choice('Show', PARTS, part, (next) => stream.show(next)), h('span.row.push',
      allows('xtrim') && length > 0 && button('Trim…', { kind: 'quiet', onclick: () => askToTrim(stream) }),
      mayChange(session, 'delete', here.key)
        && button('Delete…', { kind: 'quiet', mark: 'trash', onclick: () => removeCollection(here.key, has, deleted) }),
      allows('xadd') && button('Add an entry…', { mark: 'plus', onclick: () => askForEntry(stream) }))),
    h('div.stream', { key: part }, part === 'entries' ? entriesPanel(stream, allows('xdel')) : groupsPanels(stream, allows('xack'))),
    !allows('xadd') && locked(session),
  ];
}
