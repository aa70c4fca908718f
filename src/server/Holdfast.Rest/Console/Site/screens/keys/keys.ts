// Keys: find them by prefix, read them, and change them on purpose.
import { nameOf } from '../../api/databases.js';
import type { Key } from '../../api/key.js';
import { replaceAddress } from '../../frame/address.js';
import type { Page, Screen } from '../../frame/page.js';
import { go } from '../../parts/buttons.js';
import { folderOf, keysLink, readLink } from '../../parts/keynames.js';
import { h } from '../../view/elements.js';
import { below } from './below.js';
import { Detail } from './detail.js';
import { createKey } from './dialogs/create.js';
import { Databases } from './list/databases.js';
import { KeyList } from './list/list.js';
import { mayWriteBelow } from './rights.js';

export function keys(page: Page): Screen {
  let open: Key | null = null;
  /** On narrow pages the list and the right side take turns. */
  let isRight = false;

  const create = (beside: Key, isExact = false): void => createKey(page.session, beside, (key) => {
    changed();
    location.hash = keysLink({ prefix: list.prefix, key });
  }, isExact);
  const changed = (): void => {
    list.refresh();
    all.refresh();
    void databases.refresh();
  };
  const databases = new Databases(page);
  const list = new KeyList(page, databases, create);
  const all = below(page, databases, () => list.refresh());
  const one = new Detail(page, { create: (key) => create(key, true), changed });

  function show(): void {
    const { prefix, key } = readLink(page.ask);
    const [wantsEdit, wantsNew] = [page.ask.has('edit'), page.ask.has('new')];
    open = key;
    isRight = key !== null || page.ask.has('about');
    list.seek(prefix);
    one.open(key);
    if (!wantsEdit && !wantsNew) return;
    // Only once: whoever comes back to this address or loads it again doesn't want it a second time.
    replaceAddress(keysLink({ prefix, ...(key !== null && { key }) }));
    if (wantsEdit) one.edit();
    else if (mayWriteBelow(page.session, prefix)) setTimeout(() => create(prefix));
  }

  function moved(): void {
    const left = open;
    show();
    requestAnimationFrame(() => keepFocus(isRight ? null : left && keysLink({ prefix: list.prefix, key: left })));
  }

  show();
  return {
    moved,
    edit: () => one.edit(),
    leave: () => void one.leave(),
    escape: (isWriting) => {
      if (one.leave()) return true;
      if (isWriting) return false;
      if (isRight) location.hash = keysLink({ prefix: list.prefix });
      else if (nameOf(list.prefix)) location.hash = keysLink({ prefix: folderOf(list.prefix) });
      return true;
    },
    render: () => h('div.keys', { 'data-open': isRight }, list.render(open),
      h('section.detail', { 'aria-label': open === null ? 'Summary' : 'Key' },
        h('div.in', { key: open === null ? 'all' : `key ${open}` },
          go('Keys', keysLink({ prefix: list.prefix }), { kind: 'quiet small narrow-only back', mark: 'back' }),
          open === null ? all.render(list.prefix, list.isFiltered) : one.render()))),
  };
}

/** Where what was focused is gone, the focus goes to what has come: the right side, or the row that one comes back to. */
function keepFocus(row: string | null): void {
  const focused = document.activeElement;
  if (focused !== document.body && focused?.checkVisibility()) return;
  const rows = [...document.querySelectorAll<HTMLAnchorElement>('.keys .rows a')];
  const place = rows.find((one) => one.getAttribute('href') === row) ?? (row === null ? document.querySelector<HTMLElement>('.keys .detail h1') : rows[0]);
  place?.focus({ preventScroll: true });
}
