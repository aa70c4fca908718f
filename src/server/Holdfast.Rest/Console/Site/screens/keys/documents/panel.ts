// Shows a JSON document, or the values at a path in it.
import { COMMANDS_TO_EDIT_DOCUMENT, ROOT, textOfMatches } from '../../../api/documents.js';
import type { Page } from '../../../frame/page.js';
import { locked } from '../../../frame/rights.js';
import { button } from '../../../parts/buttons.js';
import { field, plainInput } from '../../../parts/fields.js';
import { blank } from '../../../parts/panels.js';
import { copy } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { bytes, clock, plural } from '../../../view/text.js';
import { removeCollection } from '../dialogs/remove.js';
import { MOST_EDITED_BYTES } from '../editing/shape.js';
import { readJson } from '../formats/json.js';
import { fact, outdated, textButton, type KeyActions } from '../parts.js';
import { mayChange, mayRunOn } from '../rights.js';
import { expiryFact } from '../value/expiry.js';
import type { OpenKey } from '../value/open.js';
import { paper, plainPaper } from '../value/paper.js';
import { editDocument } from './editor.js';
import type { OpenDocument, Selection } from './open.js';

export function documentPanel(page: Page, here: OpenKey, json: OpenDocument, { changed, deleted }: KeyActions): Child {
  const { session } = page;
  const { selection, size } = json;
  const matches = selection?.matches;
  const edit = editAction(page, json, changed);
  const remove = (): void => removeCollection(here.key, `${bytes(size)} of JSON`, deleted, json.revision);
  return [
    h('div.row', h('dl.facts', fact('Type', 'JSON'), fact('Size', bytes(size)), expiryFact(session, here, changed)),
      h('span.row.push',
        typeof matches === 'object' && matches.count > 0
          && button('Copy', { key: 'copy', kind: 'quiet', mark: 'copy', onclick: () => void copy(textOfMatches(matches), 'Value') }),
        mayChange(session, 'delete', here.key) && button('Delete…', { key: 'delete', kind: 'quiet', mark: 'trash', onclick: remove }),
        edit && button('Edit…', { key: 'edit', mark: 'edit', onclick: edit }))),
    outdated(here),
    pathForm(json),
    h('p.hush', { key: 'status', role: 'status' }, selection && summaryOf(selection)),
    selection && body(selection),
    selection && !json.isLive && h('p.dim', { key: 'reload' },
      `This document is large, so it doesn’t refresh automatically. Last loaded at ${clock(selection.loadedAt)}. `,
      textButton('Reload', () => json.show())),
    !mayRunOn(session, COMMANDS_TO_EDIT_DOCUMENT, here.key) && locked(session),
  ];
}

/** Opens the editor for the value that is shown; null if it can't be edited. */
export function editAction(page: Page, { of, selection }: OpenDocument, changed: () => void): (() => void) | null {
  if (!selection || !mayRunOn(page.session, COMMANDS_TO_EDIT_DOCUMENT, of.key)) return null;
  const { path, matches } = selection;
  if (matches === 'too large' || matches.count !== 1 || matches.reply.length > MOST_EDITED_BYTES) return null;
  return () => editDocument(page, { key: of.key, path, seen: matches }, changed);
}

function pathForm(json: OpenDocument): HTMLElement {
  const onsubmit = (event: Event): void => {
    event.preventDefault();
    json.show(json.typedPath.trim() || ROOT);
  };
  return h('form', { key: 'path', onsubmit },
    field('Path', plainInput('document-path', json.typedPath, (text) => { json.typedPath = text; }),
      { fault: json.fault, hint: 'To see a part of the document, type a path such as $.items[0] and press Enter.' }));
}

const summaryOf = ({ path, matches }: Selection): string =>
  (matches === 'too large' ? `${path} is too large to show.` : `${plural(matches.count, 'match', 'matches')} for ${path}`);

function body({ id, matches }: Selection): Child {
  if (matches === 'too large') return blank('search', 'Too large to show', 'Enter a path that selects less, such as `$.items[0:100]`.');
  if (matches.count === 0) return blank('search', 'No matches', 'The document has no value at this path.');
  const note = matches.count > 1 ? `${plural(matches.count, 'match', 'matches')}. Only a single match can be edited.`
    : matches.reply.length > MOST_EDITED_BYTES && 'This value is too large to edit. Enter a path that selects less.';
  // The text may be long, so it is drawn only once.
  const key = `document-${id}`;
  return h('div.value', { key: 'value', role: 'region', 'aria-label': 'Value', tabindex: 0 },
    h('div', { id: key, key, 'data-own': true }, !document.getElementById(key) && highlight(textOfMatches(matches))), note && h('p', note));
}

function highlight(text: string): HTMLElement {
  const pieces = readJson(text)?.pieces;
  return h('pre', pieces ? paper(pieces) : plainPaper(text));
}
