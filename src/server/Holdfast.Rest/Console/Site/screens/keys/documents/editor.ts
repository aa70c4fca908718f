// Edits one value of a JSON document. A save applies only if the value is still as it was shown, and the input is kept until then.
import { named } from '../../../api/commands.js';
import { canCreateAt, changeDocument, readMatches, ROOT, textOfMatches, type Matches } from '../../../api/documents.js';
import type { Key } from '../../../api/key.js';
import type { Page } from '../../../frame/page.js';
import { button } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { refusal } from '../../../parts/failures.js';
import { copy, toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { clock, shorten } from '../../../view/text.js';
import { compareValues, conflictActs, conflictNote, versus, type Comparison } from '../editing/conflict.js';
import { DraftStore } from '../editing/drafts.js';
import { readJson } from '../formats/json.js';
import { unwritten } from '../parts.js';
import { documentField } from './field.js';

interface Target {
  readonly key: Key;
  readonly path: string;
  /** What the edit is based on. */
  readonly seen: Matches;
}

interface DocumentDraft extends Target {
  readonly text: string;
  readonly typed: number;
}

interface Conflict {
  readonly theirs: Matches;
  readonly rows: Comparison;
  /** Whether the value is gone, and its path can't be written. */
  readonly isPathLost: boolean;
}

const idOf = ({ key, path }: Target): string => JSON.stringify([key, path]);
export const drafts = new DraftStore<DocumentDraft>('holdfast.document-drafts', idOf);

/** The draft that is in the editor, and so needs no offer. */
let openDraft: string | null = null;

export function editDocument(page: Page, target: Target, changed: () => void): void {
  new DocumentEditor(page, target, changed).open();
}

/** Offers the drafts of a document, even if its key no longer exists. */
export function unsavedDocuments(page: Page, key: Key, changed: () => void): HTMLElement {
  const offer = (draft: DocumentDraft): HTMLElement => {
    const discard = (): void => {
      drafts.drop(page, idOf(draft));
      page.redraw();
    };
    return h('div.inset.warn', icon('edit'),
      h('span.draft', h('b', `Unsaved draft from ${clock(new Date(draft.typed), { seconds: false })}: `),
        draft.path === ROOT ? 'the document' : h('code', shorten(draft.path))),
      button('Continue editing', { onclick: () => editDocument(page, draft, changed) }),
      button('Discard draft', { kind: 'quiet', onclick: discard }));
  };
  return h('div.drafts', drafts.all(page).filter((draft) => draft.key === key && idOf(draft) !== openDraft).map(offer));
}

class DocumentEditor {
  private readonly id: string;
  private readonly noun: string;
  private target: Target;
  private text: string;
  private conflict: Conflict | null = null;
  private fault: Child = null;
  private isSaving = false;
  private live: Live | null = null;

  constructor(private readonly page: Page, target: Target, private readonly changed: () => void) {
    this.id = idOf(target);
    this.noun = target.path === ROOT ? 'document' : 'value';
    const draft = drafts.find(page, this.id);
    this.target = draft ?? target;
    this.text = draft?.text ?? textOfMatches(target.seen);
  }

  open(): void {
    const title = `Edit ${this.target.path === ROOT ? 'document' : shorten(this.target.path)}`;
    openDraft = this.id;
    this.live = liveDialog(title, () => () => (this.conflict ? this.renderConflict(this.conflict) : this.renderForm()), {
      wide: true,
      submit: () => void this.save(),
      closed: () => {
        openDraft = null;
        this.page.redraw();
      },
    });
    // Browsers put the cursor at the end.
    const field = document.querySelector<HTMLTextAreaElement>('dialog textarea');
    field?.setSelectionRange(0, 0);
    field?.scrollTo(0, 0);
  }

  private get isEdited(): boolean {
    return this.target.seen.count === 0 || this.text !== textOfMatches(this.target.seen);
  }

  private renderForm(): Child {
    return h('div.drawn', { key: 'form' },
      h('div.drawn', this.fault),
      documentField(this.text, (text) => this.change(text), { rows: 16, autofocus: true }),
      acts(button('Cancel', { onclick: () => this.live?.close() }),
        button('Save', { kind: 'primary', type: 'submit', 'aria-busy': this.isSaving && 'true' })));
  }

  private renderConflict({ theirs, rows, isPathLost }: Conflict): Child {
    const ways = {
      keepTheirs: () => this.keepTheirs(),
      goOn: () => this.rebase(theirs),
      save: () => {
        this.rebase(theirs);
        void this.save();
      },
    };
    if (isPathLost) {
      return h('div.drawn', { key: 'conflict' },
        conflictNote('This value was deleted while you edited it, and it can’t be recreated at this path.',
          'Nothing was saved. To restore the value, copy your version and add it to the document, or to a new one.'),
        documentField(this.text, (text) => this.change(text), { rows: 8 }),
        h('div.row', button('Leave it deleted', { onclick: ways.keepTheirs }),
          button('Copy your version', { mark: 'copy', onclick: () => void copy(this.text, 'Value') }),
          button('Keep the draft', { kind: 'push', onclick: () => this.live?.close() })));
    }

    if (theirs.count === 0) {
      const advice = this.target.path === ROOT ? ' A recreated document never expires.' : '';
      return h('div.drawn', { key: 'conflict' },
        conflictNote(`This ${this.noun} was deleted or expired while you edited it.`, `Nothing was saved.${advice}`),
        conflictActs(ways, 'Leave it deleted', 'Recreate it with your version'));
    }

    return h('div.drawn', { key: 'conflict' },
      conflictNote(`This ${this.noun} was changed while you edited it.`, 'Nothing was saved. Lines that differ are marked ≠.'),
      versus(rows, '', ''), conflictActs(ways, 'Keep the cluster’s version', 'Overwrite with yours'));
  }

  private change(text: string): void {
    this.text = text;
    if (this.isEdited) drafts.keep(this.page, { ...this.target, text, typed: Date.now() });
    else drafts.drop(this.page, this.id);
    this.live?.draw();
  }

  private async save(): Promise<void> {
    if (this.isSaving || this.conflict) return;
    if (!this.isEdited) return this.live?.close();
    [this.isSaving, this.fault] = [true, null];
    this.live?.draw();
    await this.write().catch((failure: unknown) => { this.fault = unwritten(failure, 'saved'); });
    this.isSaving = false;
    this.live?.draw();
    this.changed();
    // The first button would discard the input, and a second press of Enter must not reach it.
    if (this.conflict) document.querySelector<HTMLElement>('dialog .row > button:nth-child(2)')?.focus();
  }

  private async write(): Promise<void> {
    const { text, target: { key, path, seen } } = this;
    if (await changeDocument(named(key), path, seen, text)) return this.finish(text);
    const theirs = await readMatches(named(key), path);
    if (theirs === 'too large' || theirs.count > 1) {
      const why = theirs === 'too large' ? 'it is now too large to compare' : 'the path now has several matches';
      this.fault = refusal('Nothing was saved.', `The document was changed while you edited it, and ${why}.`);
      return;
    }

    const theirText = textOfMatches(theirs);
    // If a reply was lost, the value is what the earlier attempt made of it.
    if (theirs.count === 1 && compact(theirText) === compact(text)) return this.finish(text);
    const isPathLost = theirs.count === 0 && !await canCreateAt(named(key), path);
    const encoder = new TextEncoder();
    this.conflict = { theirs, rows: compareValues(encoder.encode(theirText), encoder.encode(this.text)), isPathLost };
  }

  /** What was typed while the save was in flight stays as a draft. */
  private finish(sent: string): void {
    if (drafts.find(this.page, this.id)?.text === sent) drafts.drop(this.page, this.id);
    this.live?.close();
    toast(`Saved the ${this.noun}`);
  }

  /** Continues from what is in the cluster now. */
  private rebase(theirs: Matches): void {
    this.target = { ...this.target, seen: theirs };
    this.conflict = null;
    this.change(this.text);
  }

  private keepTheirs(): void {
    const { page, id, target, changed } = this;
    const draft = drafts.find(page, id);
    const restore = (): void => {
      if (draft) drafts.keep(page, draft);
      editDocument(page, target, changed);
    };
    drafts.drop(page, id);
    this.live?.close();
    toast('Kept the cluster’s version', ['Restore your draft', restore]);
  }
}

const compact = (text: string): string => readJson(text)?.compact ?? text;
