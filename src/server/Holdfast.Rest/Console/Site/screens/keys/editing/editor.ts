// Edits one value. A save holds only for the revision that was seen, and what was typed is kept until it is saved or thrown away.
import type { Key } from '../../../api/key.js';
import { isOutdated, readValue, writeValue, type Basis, type Stored } from '../../../api/keys.js';
import type { Page } from '../../../frame/page.js';
import { refusal } from '../../../parts/failures.js';
import { toast } from '../../../parts/toasts.js';
import { h, type Child } from '../../../view/elements.js';
import { num } from '../../../view/text.js';
import { unwritten } from '../parts.js';
import { clashOf, conflict, type Clash } from './conflict.js';
import { valueDrafts } from './drafts.js';
import { expiryOf, KEPT, type ExpiryChoice } from './expiry.js';
import { focusField, form } from './form.js';
import { areSame, bytesOfEdited, editableOf, type Shape } from './shape.js';

export interface EditorActions {
  /** The key holds this now. It may come after the editing has ended. */
  saved(now: Stored): void;
  closed(): void;
  goOn(key: Key): void;
}

/** What one types, as far as it differs from the value. */
interface Typed {
  readonly text: string;
  readonly expiry: ExpiryChoice;
}

export class Editor {
  readonly key: Key;
  private readonly original: Typed;
  private readonly shape: Shape;
  private typed: Typed;
  /** What it began from: the revision that was seen, and when that expires. */
  private basis: Basis;
  private expires: number | null;
  private newest: number | null;
  private clash: Clash | null = null;
  private fault: Child = null;
  private isSaving = false;
  private isOver = false;

  constructor(private readonly page: Page, private readonly stored: Stored, private readonly actions: EditorActions) {
    this.key = stored.key;
    const { text, shape } = editableOf(stored.bytes);
    const draft = valueDrafts.find(page, stored.key);
    this.original = { text, expiry: KEPT };
    this.typed = draft ?? this.original;
    this.shape = draft?.shape ?? shape;
    this.basis = draft ? draft.revision ?? 'absent' : stored.revision;
    this.expires = draft ? draft.expires : stored.expires;
    this.newest = stored.revision;
  }

  render(): Child {
    const { clash, typed, shape, basis, expires, newest, fault, isSaving } = this;
    return h('div.edit', { onkeydown: (event: KeyboardEvent) => this.press(event) }, clash
      ? conflict(clash, { keepTheirs: () => this.keepTheirs(clash), goOn: () => this.rebase(clash), save: () => { this.rebase(clash); void this.save(); } })
      : form({ ...typed, shape, basis, expires, fault, isSaving, isOutdated: basis !== 'absent' && newest !== basis }, {
        type: (text) => this.change({ ...this.typed, text }),
        choose: (expiry) => this.change({ ...this.typed, expiry }),
        save: () => void this.save(),
        leave: () => this.leave(),
      }));
  }

  /** Ends the editing and keeps what was typed. */
  leave(): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.hasTyped && !this.isSaving) this.sayKept();
    this.actions.closed();
  }

  /** Says which revision the key has by now; null: there is none. */
  noticed(revision: number | null): void {
    this.newest = revision;
  }

  private get hasTyped(): boolean {
    return this.typed.text !== this.original.text || this.typed.expiry !== KEPT;
  }

  private change(typed: Typed): void {
    this.typed = typed;
    this.keep();
    this.page.redraw();
  }

  private keep(): void {
    const { page, key, shape, basis, expires } = this;
    const revision = basis === 'absent' ? null : basis;
    if (this.hasTyped) valueDrafts.keep(page, { ...this.typed, key, shape, expires, revision, typed: Date.now() });
    else valueDrafts.drop(page, key);
  }

  private press(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey) || this.clash) return;
    event.preventDefault();
    void this.save();
  }

  private async save(): Promise<void> {
    if (this.isSaving) return;
    if (!this.hasTyped) return this.leave();
    const sent = this.typed;
    const bytes = bytesOfEdited(sent.text, this.shape);
    const until = expiryOf(sent.expiry, this.expires);
    if (typeof bytes === 'string') return this.refuse(bytes);
    if (typeof until === 'string') return this.refuse(until);
    if (until !== null && until <= Date.now()) return this.refuse('The key expired while you were editing it. Choose a new expiry.');
    this.isSaving = true;
    this.show(null);
    try {
      const revision = await writeValue(this.key, bytes, until, this.basis);
      this.done({ ...this.stored, bytes, size: bytes.length, revision, expires: until, isOld: false }, sent);
    } catch (failure) {
      await this.failed(failure, bytes, until, sent);
    }
  }

  private done(now: Stored, sent: Typed): void {
    toast(`Saved as revision ${num(now.revision)}`);
    this.isSaving = false;
    this.actions.saved(now);
    if (this.typed === sent) {
      valueDrafts.drop(this.page, this.key);
      if (!this.isOver) this.actions.closed();
      this.isOver = true;
    } else this.rebase({ theirs: now });
  }

  private async failed(failure: unknown, bytes: Uint8Array<ArrayBuffer>, until: number | null, sent: Typed): Promise<void> {
    try {
      if (!isOutdated(failure)) throw failure;
      const theirs = await readValue(this.key);
      // An answer may have got lost, and this be what the save itself made of the key.
      if (theirs && areSame(theirs.bytes, bytes) && (theirs.expires === null) === (until === null)) return this.done(theirs, sent);
      this.clash = clashOf(theirs, bytes, until, this.basis);
      this.isSaving = false;
      this.show(null);
      document.querySelector<HTMLElement>('.detail h1')?.focus();
    } catch (reason) {
      this.isSaving = false;
      this.show(unwritten(reason, 'saved'));
    }

    if (this.isOver) this.sayKept();
  }

  private sayKept(): void {
    toast('Not saved. Your draft was kept.', ['Continue editing', () => this.actions.goOn(this.key)]);
  }

  private refuse(why: string): void {
    this.show(refusal('The key can’t be saved yet.', why));
  }

  private show(fault: Child): void {
    this.fault = fault;
    this.page.redraw();
  }

  /** Goes on from what is in the cluster now. */
  private rebase({ theirs }: Pick<Clash, 'theirs'>): void {
    this.basis = theirs?.revision ?? 'absent';
    this.expires = theirs ? theirs.expires : this.expires;
    this.newest = theirs?.revision ?? null;
    this.clash = null;
    this.keep();
    this.show(null);
    if (!this.isOver) focusField();
  }

  private keepTheirs({ theirs }: Clash): void {
    const { page, key, actions } = this;
    const mine = valueDrafts.find(page, key);
    const takeBack = (): void => {
      if (mine) valueDrafts.keep(page, mine);
      actions.goOn(key);
    };
    this.isOver = true;
    valueDrafts.drop(page, key);
    if (theirs) actions.saved(theirs);
    actions.closed();
    toast('Kept the cluster’s version', ['Restore your draft', takeBack]);
  }
}
