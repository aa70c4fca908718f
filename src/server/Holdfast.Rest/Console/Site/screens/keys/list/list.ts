// The left side: seeks a prefix as one types, and lists what begins with it.
import { databaseOf, nameOf } from '../../../api/databases.js';
import { DOCUMENT_TYPE } from '../../../api/documents.js';
import { NO_KEY, type Key } from '../../../api/key.js';
import { replaceAddress } from '../../../frame/address.js';
import { link, type Page } from '../../../frame/page.js';
import { button, go } from '../../../parts/buttons.js';
import { unread } from '../../../parts/failures.js';
import { brief, folderOf, keysLink, prefixParameters } from '../../../parts/keynames.js';
import { blank, bones } from '../../../parts/panels.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { render } from '../../../view/render.js';
import { num } from '../../../view/text.js';
import { mayWriteBelow } from '../rights.js';
import { TYPE_NAMES, typeName } from '../types.js';
import type { Databases } from './databases.js';
import { Listing } from './listing.js';
import { nothing, type CreateKey } from './nothing.js';
import { row, rowBeingRead } from './rows.js';
import { Scroll } from './scroll.js';
import { Search } from './search.js';

const TICK_MS = 1000;
const REFRESH_MS = 10_000;
const TYPES = ['string', ...Object.keys(TYPE_NAMES), DOCUMENT_TYPE];

const place = (): HTMLElement | null => document.querySelector<HTMLElement>('.keys .rows');
const focusFirst = (): void => place()?.querySelector<HTMLElement>('.key')?.focus();

export class KeyList {
  private readonly search: Search;
  private scroll = new Scroll();
  private listing = new Listing(NO_KEY, () => this.changed());
  private open: Key | null = null;
  /** What to do once the first rows are there. */
  private waiting: (() => void) | null = null;

  constructor(private readonly page: Page, private readonly databases: Databases, private readonly create: CreateKey) {
    this.search = new Search({
      seek: (prefix) => this.typed(prefix),
      enter: () => this.whenThere(() => this.enter()),
      descend: () => this.whenThere(focusFirst),
    }, page.end);
    page.every(TICK_MS, () => this.tick());
    // What somebody points at must not change under the pointer.
    page.every(REFRESH_MS, () => { if (!place()?.matches(':hover')) this.refresh(); });
    page.end.addEventListener('abort', () => this.listing.close());
  }

  get isFiltered(): boolean {
    return this.listing.type !== null;
  }

  get prefix(): Key {
    return this.listing.prefix;
  }

  refresh(): void {
    this.listing.refresh();
  }

  /** Lists what begins with a prefix. */
  seek(prefix: Key): void {
    if (prefix === this.prefix) return;
    const isAmongRows = document.activeElement?.closest('.keys > .list .key') != null;
    this.search.show(prefix);
    this.list(prefix);
    if (isAmongRows) this.whenThere(focusFirst);
  }

  render(open: Key | null): Child {
    this.open = open;
    const { listing, prefix, create } = this;
    return h('section.list', { 'aria-label': 'Keys', 'aria-busy': listing.isBeginning && 'true' },
      h('div.tools', this.databases.render(databaseOf(prefix)),
        mayWriteBelow(this.page.session, prefix) && button('New key', { mark: 'plus', onclick: () => create(prefix) }),
        h('div.filters', { key: 'filters' }, this.search.render(), this.typeFilter())),
      // Where there is room, the right side has the heading.
      h('h1.hush.narrow-only', 'Keys'),
      listing.length > 0 && h('div.names', { 'aria-hidden': 'true' }, h('span'), h('span', 'Key'), h('span', 'Type'), h('span', 'Expires in')),
      nameOf(prefix) !== NO_KEY && h('a.key.above', { href: keysLink({ prefix: folderOf(prefix) }), 'data-row': true },
        icon('up'), h('span.name.dim.clip', h('span.hush', 'Up to '), brief(folderOf(prefix)) || 'all keys')),
      h('div.rows', { key: `${listing.type}-${prefix}`, onscroll: () => this.scrolled(), onkeydown: walk }, this.content()),
      h('div.foot', summary(listing), go('Summary…',
        link('keys', { ...prefixParameters(prefix), about: 1 }), { kind: 'quiet small push narrow-only' })));
  }

  private typeFilter(): HTMLElement {
    const onchange = (event: Event): void => {
      this.list(this.prefix, (event.target as HTMLSelectElement).value || null);
      this.page.redraw();
    };
    return h('select', { 'aria-label': 'Filter by type', value: this.listing.type ?? '', onchange },
      h('option', { value: '' }, 'All types'), TYPES.map((type) => h('option', { value: type }, typeName(type))));
  }

  private list(prefix: Key, type = this.listing.type): void {
    this.listing.close();
    this.listing = new Listing(prefix, () => this.changed(), type);
    this.scroll = new Scroll();
    this.waiting = null;
  }

  private typed(prefix: Key): void {
    if (prefix === this.prefix) return;
    this.list(prefix);
    replaceAddress(keysLink({ prefix, ...(this.open !== null && { key: this.open }) }));
    this.page.redraw();
  }

  /** Opens the key that was typed, which is the first of all that begin with it; or goes to what there is. */
  private enter(): void {
    const first = this.listing.at(0);
    if (first && !first.folder && first.key === this.prefix) location.hash = keysLink({ prefix: this.prefix, key: first.key });
    else focusFirst();
  }

  private whenThere(act: () => void): void {
    if (this.listing.isBeginning) this.waiting = act;
    else act();
  }

  private changed(): void {
    this.page.redraw();
    if (this.listing.isBeginning) return;
    const { waiting } = this;
    this.waiting = null;
    waiting?.();
  }

  private content(): Child {
    const { listing } = this;
    if (!listing.isBeginning && listing.length === 0 && listing.type !== null) {
      return blank('search', `No ${typeName(listing.type)} keys here`, 'Choose another type or prefix.');
    }

    if (!listing.isBeginning) return listing.length === 0 ? nothing(this.page, this.prefix, this.create) : this.rows();
    listing.show(0, 0);
    return listing.failure === null ? bones(8) : unread('The keys could not be listed', listing.failure, () => this.refresh());
  }

  private rows(): Child {
    const { listing, prefix, open } = this;
    const seen: number[] = [];
    const rows = this.scroll.rows(place(), listing.length, (at) => {
      seen.push(at);
      const item = listing.at(at);
      return item ? row(item, prefix, open) : rowBeingRead(at);
    });
    listing.show(seen[0] ?? 0, seen.at(-1) ?? 0);
    return rows;
  }

  private scrolled(): void {
    const here = place();
    if (!here) return;
    this.scroll.moved(here);
    render(here, this.content());
  }

  /** What is left until keys expire gets less. */
  private tick(): void {
    const here = place();
    if (here) this.scroll.settle(here);
    this.page.redraw();
  }
}

function summary({ length, failure, isBeginning, isOld, hasAll }: Listing): string {
  if (isBeginning || length === 0) return '';
  if (failure !== null) return 'No response: this list may be out of date.';
  if (isOld) return 'Some partitions have no leader. Their keys come from replicas and may be out of date.';
  if (!hasAll) return `The first ${num(length)}, in key order. Scroll to load more keys.`;
  return length === 1 ? '1 key' : `All ${num(length)}, in key order`;
}

/** The arrows go from row to row, as `j` and `k` do. */
function walk(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  event.preventDefault();
  const from = (event.target as Element).closest('.key');
  const to = event.key === 'ArrowDown' ? from?.nextElementSibling : from?.previousElementSibling;
  if (to instanceof HTMLElement) to.focus();
  else if (event.key === 'ArrowUp') document.querySelector<HTMLElement>('[data-search]')?.focus();
}
