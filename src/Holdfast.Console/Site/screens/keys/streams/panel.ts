// What a stream holds, and what can be done with it.
import type { Key } from '../../../api/key.js';
import type { Session } from '../../../api/session.js';
import { locked } from '../../../frame/rights.js';
import { button, choice } from '../../../parts/buttons.js';
import { h, type Child } from '../../../view/elements.js';
import { num, plural } from '../../../view/text.js';
import { removeCollection } from '../dialogs/remove.js';
import { fact, outdated } from '../parts.js';
import { mayChange } from '../rights.js';
import { expiry } from '../value/elements.js';
import type { OpenKey } from '../value/open.js';
import { askForEntry } from './add.js';
import { entriesPanel } from './entries.js';
import { groupsPanels } from './groups.js';
import type { OpenStream, Part } from './open.js';
import { askToTrim } from './trim.js';

const PARTS: readonly (readonly [Part, string])[] = [['entries', 'Entries'], ['groups', 'Groups']];

export function streamPanel(session: Session, here: OpenKey, stream: OpenStream, deleted: (key: Key) => void): Child {
  const { length, groups, part } = stream;
  const [mayWrite, mayDelete] = [mayChange(session, 'write', here.key), mayChange(session, 'delete', here.key)];
  const has = `${plural(length, 'entry', 'entries')}${groups.length > 0 ? ` and ${plural(groups.length, 'group')}` : ''}`;
  return [
    h('dl.facts', fact('Type', 'stream'), fact('Entries', num(length)), fact('Groups', num(groups.length)),
      groups.length > 0 && fact('Pending', num(groups.reduce((sum, group) => sum + group.pending, 0))), expiry(here)),
    outdated(here),
    h('div.row', { key: 'acts' }, choice('Show', PARTS, part, (next) => stream.show(next)), h('span.row.push',
      mayDelete && length > 0 && button('Trim…', { kind: 'quiet', onclick: () => askToTrim(stream) }),
      mayDelete && button('Delete…', { kind: 'quiet', mark: 'trash', onclick: () => removeCollection(here.key, has, deleted) }),
      mayWrite && button('Add an entry…', { mark: 'plus', onclick: () => askForEntry(stream) }))),
    h('div.stream', { key: part }, part === 'entries' ? entriesPanel(stream, mayDelete) : groupsPanels(stream, mayWrite)),
    !mayWrite && locked(session),
  ];
}
