// Adds or changes one element. A change applies only if the element is still as it was shown, and the input is kept until it is saved.
import { named } from '../../../api/commands.js';
import { addElement, changeElement, FIELD_EXPIRY_COMMANDS, type NewElement } from '../../../api/edits.js';
import { readCurrent, type Collection, type Element } from '../../../api/elements.js';
import { bytesOf, type Key } from '../../../api/key.js';
import type { Page } from '../../../frame/page.js';
import { button, choice } from '../../../parts/buttons.js';
import { acts, liveDialog, type Live } from '../../../parts/dialogs.js';
import { explain, isUnsure, refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { clock, num } from '../../../view/text.js';
import { compareValues, conflictActs, conflictNote, lifetime, versus, type Comparison } from '../editing/conflict.js';
import { expiryFields } from '../editing/expiry.js';
import { unwritten } from '../parts.js';
import { mayRun } from '../rights.js';
import { spelled } from '../streams/cells.js';
import { nounOf, TYPE_NAMES } from '../types.js';
import { draftId, elementDrafts, type ElementDraft } from './drafts.js';
import { elementFields } from './fields.js';
import { contentOf, EMPTY_INPUT, inputOf, parseInput, type ElementInput } from './input.js';

const ENDS = [['head', 'Head'], ['tail', 'Tail']] as const;

interface Conflict {
  /** Null if the element is gone. */
  readonly theirs: Element | null;
  readonly mine: NewElement;
  readonly rows: Comparison;
}

/** Opens the editor for an element, or for a new one if `element` is null. */
export function editElement(page: Page, of: Collection, element: Element | null, saved: (now: NewElement) => void): void {
  new ElementEditor(page, of, draftId(of.key, of.type, element), element, saved).open();
}

/** Offers the drafts of a key's elements, even if the key no longer exists. */
export function unsavedElements(page: Page, key: Key, changed: () => void): HTMLElement {
  const offer = ({ id, type, seen, typed }: ElementDraft): HTMLElement => {
    const discard = (): void => {
      elementDrafts.drop(page, id);
      page.redraw();
    };
    return h('div.inset.warn', icon('edit'),
      h('span.draft', h('b', `Unsaved draft from ${clock(new Date(typed), { seconds: false })}: `),
        seen ? [`the ${nounOf(type)} `, h('code', spelled(seen.name))] : `a new ${nounOf(type)}`),
      button('Continue editing', { onclick: () => new ElementEditor(page, { ...named(key), type }, id, seen, changed).open() }),
      button('Discard draft', { kind: 'quiet', onclick: discard }));
  };
  return h('div.drafts', elementDrafts.all(page).filter((draft) => draft.key === key && draft.id !== openDraft).map(offer));
}

/** The draft that is in the editor, and so needs no offer. */
let openDraft: string | null = null;

class ElementEditor {
  private readonly noun: string;
  private seen: Element | null;
  private original: ElementInput;
  private input: ElementInput;
  private conflict: Conflict | null = null;
  private fault: Child = null;
  private nameFault: string | null = null;
  private isSaving = false;
  private live: Live | null = null;

  constructor(
    private readonly page: Page,
    private readonly of: Collection,
    private readonly id: string,
    element: Element | null,
    private readonly saved: (now: NewElement) => void,
  ) {
    const draft = elementDrafts.find(page, id);
    this.noun = nounOf(of.type);
    this.seen = draft ? draft.seen : element;
    this.original = this.seen ? inputOf(of.type, this.seen) : EMPTY_INPUT;
    this.input = draft?.input ?? this.original;
  }

  open(): void {
    const index = this.of.type === 'list' && this.seen ? ` ${num(this.seen.index ?? 0)}` : '';
    const title = this.seen ? `Edit ${this.noun}${index}` : `Add to this ${TYPE_NAMES[this.of.type]}`;
    openDraft = this.id;
    this.live = liveDialog(title, () => () => (this.conflict ? this.renderConflict(this.conflict) : this.renderForm()), {
      wide: this.seen !== null,
      submit: () => void this.save(),
      closed: () => {
        openDraft = null;
        this.page.redraw();
      },
    });
  }

  private get isEdited(): boolean {
    return JSON.stringify(this.input) !== JSON.stringify(this.original);
  }

  private renderForm(): Child {
    const { of: { type }, input, seen } = this;
    const change = (next: ElementInput): void => this.change(next);
    const focus = seen && (type === 'hash' || type === 'zset') ? 'value' : 'name';
    return h('div.drawn', { key: 'form' },
      h('div.drawn', this.fault),
      elementFields(type, input, change, focus, this.nameFault),
      type === 'hash' && mayRun(this.page.session, FIELD_EXPIRY_COMMANDS) && h('div.field', h('label', { for: 'field-expiry' }, 'Expires'),
        h('div.row', expiryFields('field-expiry', input.expiry, seen?.expiry?.time ?? null, (expiry) => change({ ...input, expiry })))),
      type === 'list' && !seen
        && h('div.field', h('span.label', 'Add at'), h('div', choice('Add at', ENDS, input.end, (end) => change({ ...input, end })))),
      acts(button('Cancel', { onclick: () => this.live?.close() }),
        button(seen ? 'Save' : 'Add', { kind: 'primary', type: 'submit', 'aria-busy': this.isSaving && 'true' })));
  }

  private renderConflict({ theirs, mine, rows }: Conflict): Child {
    const { noun, of: { type } } = this;
    const ways = {
      keepTheirs: () => this.keepTheirs(),
      goOn: () => this.rebase(theirs),
      save: () => {
        this.rebase(theirs);
        void this.save();
      },
    };
    if (theirs === null) {
      const what = type === 'list' ? 'was removed or moved, and can’t be found again' : 'was removed while you edited it';
      return h('div.drawn', { key: 'conflict' }, conflictNote(`This ${noun} ${what}.`, 'Nothing was saved.'),
        conflictActs(ways, 'Discard yours', type === 'list' ? 'Add yours at the tail' : 'Add yours again'));
    }

    const expires = theirs.expiry?.time ?? null;
    const about = (time: number | null): string => (type === 'hash' ? lifetime(time) : type === 'zset' ? 'score' : '');
    return h('div.drawn', { key: 'conflict' },
      conflictNote(`This ${noun} was changed while you edited it.`, 'Nothing was saved. Lines that differ are marked ≠.'),
      versus(rows, about(expires), about(mine.expires === 'keep' ? expires : mine.expires)),
      conflictActs(ways, 'Keep the cluster’s version', 'Overwrite with yours'));
  }

  private change(input: ElementInput): void {
    const { page, id, of: { key, type }, seen } = this;
    this.input = input;
    if (this.isEdited) elementDrafts.keep(page, { id, key, type, seen, input, typed: Date.now() });
    else elementDrafts.drop(page, id);
    this.live?.draw();
  }

  private async save(): Promise<void> {
    if (this.isSaving || this.conflict) return;
    if (this.seen && !this.isEdited) return this.live?.close();
    const mine = parseInput(this.of.type, this.input);
    this.fault = typeof mine === 'string' ? refusal('Nothing was saved.', mine) : null;
    this.nameFault = null;
    if (typeof mine !== 'string') {
      this.isSaving = true;
      this.live?.draw();
      await this.write(mine).catch((failure: unknown) => { this.fault = this.explain(failure); });
      this.isSaving = false;
    }

    this.live?.draw();
    // The first button would discard the input, and a second press of Enter must not reach it.
    if (this.conflict) document.querySelector<HTMLElement>('dialog .row > button:nth-child(2)')?.focus();
  }

  private async write(mine: NewElement): Promise<void> {
    const { of, seen, input } = this;
    const outcome = seen ? await changeElement(of, seen, mine) : await addElement(of, mine);
    if (outcome === 'taken') this.nameFault = `This ${this.noun} already exists.`;
    else if (outcome === 'done' || !seen) this.finish(mine, input);
    else {
      const theirs = await readCurrent(of, seen);
      const [theirContent, myContent] = [theirs && contentOf(of.type, theirs), contentOf(of.type, mine)];
      // If a reply was lost, the element is what the earlier attempt made of it.
      if (theirs?.name === mine.name && theirContent === myContent && mine.expires === 'keep') this.finish(mine, input);
      else this.conflict = { theirs, mine, rows: theirContent === null ? [] : compareValues(bytesOf(theirContent), bytesOf(myContent)) };
    }
  }

  /** What was typed while the save was in flight stays as a draft. */
  private finish(mine: NewElement, sent: ElementInput): void {
    if (this.input === sent) elementDrafts.drop(this.page, this.id);
    this.live?.close();
    toast(`${this.seen ? 'Saved' : 'Added'} the ${this.noun}`);
    this.saved(mine);
  }

  private explain(failure: unknown): HTMLElement {
    return this.of.type === 'list' && !this.seen && isUnsure(failure)
      ? refusal('The element may or may not have been added.', `${explain(failure)} Check the list before you retry.`)
      : unwritten(failure, 'saved');
  }

  /** Continues from what is in the cluster now. */
  private rebase(theirs: Element | null): void {
    this.seen = theirs;
    this.original = theirs ? inputOf(this.of.type, theirs) : EMPTY_INPUT;
    this.conflict = null;
    this.change(this.input);
  }

  private keepTheirs(): void {
    const { page, id, of, seen, saved } = this;
    const draft = elementDrafts.find(page, id);
    const restore = (): void => {
      if (draft) elementDrafts.keep(page, draft);
      new ElementEditor(page, of, id, seen, saved).open();
    };
    elementDrafts.drop(page, id);
    this.live?.close();
    toast('Kept the cluster’s version', ['Restore your draft', restore]);
  }
}
