// The right side while a key is open: shows it, keeps it up to date, and lets it be edited.
import { databaseOf } from '../../api/databases.js';
import type { Key } from '../../api/key.js';
import type { Stored } from '../../api/keys.js';
import { hasEviction } from '../../cluster/eviction.js';
import { link, type Page } from '../../frame/page.js';
import { button, go, square } from '../../parts/buttons.js';
import { explain, unread } from '../../parts/failures.js';
import { folderOf, keyLabel, keysLink, prefixParameters, spellName } from '../../parts/keynames.js';
import { badge, blank, bones } from '../../parts/panels.js';
import { copy } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { clock } from '../../view/text.js';
import { unsavedElements } from './collections/editor.js';
import { collectionPanel } from './collections/panel.js';
import { renameCollectionKey, renameKey } from './dialogs/rename.js';
import { unsavedDocuments } from './documents/editor.js';
import { documentPanel, editAction } from './documents/panel.js';
import { valueDrafts } from './editing/drafts.js';
import { Editor } from './editing/editor.js';
import { focusField } from './editing/form.js';
import { forgetOpened, rememberOpened } from './opened.js';
import { textButton, type KeyActions } from './parts.js';
import { mayChange, mayRunOn } from './rights.js';
import { streamPanel } from './streams/panel.js';
import type { View } from './value/content.js';
import { OpenKey } from './value/open.js';
import { isEditable, valuePanel } from './value/panel.js';

const REFRESH_MS = 5000;

export interface DetailActions {
  create(key: Key): void;
  /** Keys were written. */
  changed(): void;
}

export class Detail {
  private opened: OpenKey | null = null;
  private editing: Editor | null = null;
  private view: View | null = null;

  constructor(private readonly page: Page, private readonly actions: DetailActions) {
    page.every(REFRESH_MS, () => { if (this.opened?.isRefused === false) void this.opened.read(); });
    page.end.addEventListener('abort', () => this.opened?.close());
  }

  open(key: Key | null): void {
    if (this.opened?.key === key) return;
    this.leave();
    this.opened?.close();
    this.view = null;
    this.opened = key === null ? null : new OpenKey(key, () => this.heard());
    void this.opened?.read().then(() => this.remember(key));
  }

  /** Ends the editing, if there is any, and keeps what was typed. */
  leave(): boolean {
    const { editing } = this;
    this.editing = null;
    editing?.leave();
    return editing !== null;
  }

  edit(): void {
    const { opened, page } = this;
    if (opened?.json && !this.editing) return void editAction(page, opened.json, this.actionsFor(opened).changed)?.();
    if (!opened || this.editing || !mayChange(page.session, 'write', opened.key)) return;
    const { content } = opened;
    if (content && !isEditable(content)) return;
    if (content && content.stored.bytes.length < content.stored.size) return void this.editOnceRead(opened);
    const draft = valueDrafts.find(page, opened.key);
    const stored = content?.stored ?? (draft && { ...draft, revision: draft.revision ?? 0, bytes: new Uint8Array(), size: 0, partition: null, isOld: true });
    if (!stored) return;
    this.editing = new Editor(page, stored, { saved: (now) => this.saved(now), closed: () => this.closed(), goOn: (key) => { location.hash = `${keysLink({ key })}&edit=1`; } });
    page.redraw();
    focusField();
  }

  render(): Child {
    const { opened, page } = this;
    if (!opened) return null;
    const { changed } = this.actionsFor(opened);
    const drafts = [unsavedElements(page, opened.key, changed), unsavedDocuments(page, opened.key, changed)];
    return [this.name(opened), drafts, this.content(opened)];
  }

  private async editOnceRead(here: OpenKey): Promise<void> {
    await here.read(true);
    if (here === this.opened && here.content?.isWhole) this.edit();
  }

  private heard(): void {
    this.editing?.noticed(this.opened?.revision ?? null);
    this.page.redraw();
  }

  private remember(key: Key | null): void {
    const { opened } = this;
    if (opened?.content && opened.key === key) rememberOpened(this.page.cluster, { key: opened.key, format: opened.content.format });
  }

  private saved(now: Stored): void {
    if (this.opened?.key === now.key) void this.opened.take(now).then(this.page.redraw);
    this.actions.changed();
  }

  private closed(): void {
    const wasTyping = document.activeElement?.closest('.edit') != null;
    this.editing = null;
    void this.opened?.read();
    this.page.redraw();
    if (wasTyping) document.querySelector<HTMLElement>('.detail h1')?.focus();
  }

  private name({ key, content, collection, stream, json }: OpenKey): Child {
    const { session, cluster } = this.page;
    const mayRename = this.editing === null && (content
      ? mayChange(session, 'write', key) && mayChange(session, 'delete', key)
      : (collection ?? stream ?? json) !== null && mayRunOn(session, ['renamenx'], key));
    const renamed = (next: Key): void => {
      forgetOpened(cluster, key);
      location.hash = keysLink({ key: next });
    };
    const actions = { renamed, changed: this.actions.changed };
    return h('div.keyname', h('h1', { tabindex: -1 }, h('bdi', keyLabel(key))),
      databaseOf(key) !== 0 && badge(`db ${databaseOf(key)}`),
      square('Copy the key', 'copy', { onclick: () => void copy(spellName(key), 'Key') }),
      mayRename && textButton('Rename…', () => (content ? renameKey(content.stored, actions) : renameCollectionKey(key, actions))));
  }

  private content(here: OpenKey): Child {
    if (this.editing) return this.editing.render();
    if (here.collection) return collectionPanel(this.page, here, here.collection, this.actionsFor(here));
    if (here.stream) return streamPanel(this.page.session, here, here.stream, this.actionsFor(here));
    if (here.json) return documentPanel(this.page, here, here.json, this.actionsFor(here));
    if (here.content) return this.value(here);
    if (here.otherType) return blank('search', `This key has the type ${here.otherType}`, 'Read it with `holdfast get` or a Redis client.');
    if (here.isAbsent) return this.absent(here.key);
    if (here.failure === null) return bones(5);
    return here.isRefused ? blank('lock', 'You don’t have permission to read this key',
      explain(here.failure)) : unread('This key could not be read', here.failure, () => void here.read());
  }

  private actionsFor(here: OpenKey): KeyActions {
    return {
      changed: () => {
        if (here.json) here.json.show();
        else void here.readAgain();
        this.actions.changed();
      },
      deleted: (key) => this.deleted(key),
    };
  }

  private deleted(key: Key): void {
    forgetOpened(this.page.cluster, key);
    this.actions.changed();
    location.hash = keysLink({ prefix: folderOf(key) });
  }

  private value(here: OpenKey): Child {
    const { page } = this;
    return here.content && valuePanel(page.session, here, here.content, this.view, this.unsaved(here.key), {
      edit: () => this.edit(),
      choose: (view) => {
        this.view = view;
        page.redraw();
      },
      loadAll: () => {
        void here.read(true);
        page.redraw();
      },
      ...this.actionsFor(here),
    });
  }

  private absent(key: Key): Child {
    return [this.unsaved(key), blank('search', 'This key does not exist', `\`${keyLabel(key)}\` was deleted${hasEviction(this.page.cluster) ? ' or evicted' : ''}, has expired or was never written.`,
      mayChange(this.page.session, 'write', key) && button('Create it', { onclick: () => this.actions.create(key) }),
      go('Watch for it', link('changes', prefixParameters(key))))];
  }

  /** Offers again what was typed and not saved. */
  private unsaved(key: Key): Child {
    const { page } = this;
    const draft = valueDrafts.find(page, key);
    const throwAway = (): void => {
      valueDrafts.drop(page, key);
      page.redraw();
    };
    return draft && h('div.inset.warn', icon('edit'),
      h('span', h('b', `You edited this key at ${clock(new Date(draft.typed), { seconds: false })} and didn’t save it. `),
        'Your draft was kept.'),
      button('Continue editing', { onclick: () => this.edit() }), button('Discard draft', { kind: 'quiet', onclick: throwAway }));
  }
}
