// What an open key is, its value, and what can be done with it.
import type { Key } from '../../../api/key.js';
import { valueQuery } from '../../../api/keys.js';
import { link } from '../../../frame/page.js';
import type { Session } from '../../../api/session.js';
import { locked } from '../../../frame/rights.js';
import { button, choice } from '../../../parts/buttons.js';
import { copy } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes as size, num } from '../../../view/text.js';
import { changeExpiry } from '../dialogs/lifetime.js';
import { removeKey } from '../dialogs/remove.js';
import { MOST_EDITED_BYTES } from '../editing/shape.js';
import { remaining } from '../list/rows.js';
import { fact, outdated, textButton } from '../parts.js';
import { mayChange } from '../rights.js';
import { describe, type Content, type View } from './content.js';
import { download, fileName } from './download.js';
import { MOST_BYTES, type OpenKey } from './open.js';
import { textOfView, valueView } from './view.js';

export interface PanelActions {
  choose(view: View): void;
  edit(): void;
  loadAll(): void;
  deleted(key: Key): void;
  /** Keys were written. */
  changed(): void;
}

/** Whether a value can be edited here: all of it has to fit, and what was unpacked to be read can't be put back. */
export const isEditable = ({ stored, packing, format, views }: Content): boolean =>
  packing === null && (format !== 'image' || views.includes('Text')) && stored.size <= MOST_EDITED_BYTES;

/** `chosen`: the view that was asked for; null for the best. `unsaved` stands between the facts and the value. */
export function valuePanel(session: Session, here: OpenKey, content: Content, chosen: View | null, unsaved: Child, actions: PanelActions): Child {
  const { views, stored } = content;
  const view = chosen !== null && views.includes(chosen) ? chosen : views[0]!;
  return [
    facts(session, content, actions),
    unsaved,
    outdated(here, stored.isOld),
    h('div.row', choice('Show as', views.map((one) => [one, one] as const), view, actions.choose), acts(session, content, view, actions)),
    valueView(content, view, note(here, content, actions)),
    !mayChange(session, 'write', here.key) && locked(session),
  ];
}

function facts(session: Session, content: Content, { changed }: PanelActions): HTMLElement {
  const { key, size: length, revision, expires, partition } = content.stored;
  const mayWrite = mayChange(session, 'write', key);
  return h('dl.facts', fact('Type', describe(content)), fact('Size', size(length)), fact('Revision', num(revision)),
    fact('Expires', [expires === null ? 'never ' : `in ${remaining(expires)} `, mayWrite && textButton('Change…', () => changeExpiry(content.stored, changed))]),
    partition !== null && fact('Partition', h('a', { href: link('partitions', { p: partition }) }, partition)));
}

function acts(session: Session, content: Content, view: View, { edit, deleted, changed }: PanelActions): HTMLElement {
  const { stored } = content;
  const { key } = stored;
  const isWhole = stored.bytes.length === stored.size;
  const remove = (): void => removeKey(stored, { deleted: () => deleted(key), restored: changed });
  return h('span.row.push',
    isWhole && view !== 'Image' && button('Copy', { kind: 'quiet', mark: 'copy', onclick: () => void copy(textOfView(content, view), 'Value') }),
    button('Download', { kind: isWhole ? 'quiet' : 'primary', mark: 'load', onclick: () => void download(valueQuery(key), fileName(key, content)) }),
    mayChange(session, 'delete', key) && button('Delete…', { kind: 'quiet', mark: 'trash', onclick: remove }),
    mayChange(session, 'write', key) && isEditable(content) && button('Edit', { mark: 'edit', onclick: edit }));
}

function note({ isReading }: OpenKey, { stored, packing, isWhole, bytes }: Content, { loadAll }: PanelActions): Child {
  if (stored.bytes.length === stored.size) {
    return packing !== null && `Decompressed from ${packing}${isWhole ? '' : `, the first ${size(bytes.length)}`}. `
      + 'The value is read-only here.';
  }

  return [`Showing the first ${size(stored.bytes.length)} of ${size(stored.size)}. `, stored.size <= MOST_BYTES
    ? button('Load all', { kind: 'small', 'aria-busy': isReading && 'true', onclick: loadAll })
    : 'Download the value to get all of it.'];
}
