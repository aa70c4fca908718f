// Everything can be done without a mouse.
import { button } from '../parts/buttons.js';
import { acts, dialog } from '../parts/dialogs.js';
import { h, type Child } from '../view/elements.js';
import { SCREENS } from './screens.js';
import { openScreen } from './stage.js';

const LEAP_MS = 2500;

const main = document.querySelector('main')!;
let leap: HTMLElement | null = null;
let landing = 0;

/** To the search field of this screen, or that of the keys. */
export function search(): void {
  const box = main.querySelector<HTMLInputElement>('[data-search]');
  if (box) {
    box.focus();
    box.select();
  } else {
    location.hash = '#/keys';
    requestAnimationFrame(() => requestAnimationFrame(() => main.querySelector<HTMLInputElement>('[data-search]')?.focus()));
  }
}

export function help(): void {
  const line = (what: string, ...keys: readonly string[]): Child => h('div', what, h('span', keys.map((key) => [' ', h('kbd', key)])));
  dialog('Keyboard', (close) => [
    h('div.help', SCREENS.map(({ title, letter }) => line(title, 'g', letter)), line('Search', '/'), line('Next, previous row', 'j', 'k'), line('Open', 'Enter'),
      line('Back, up, close', 'Esc'), line('Edit the key', 'e'), line('Save', 'Ctrl', 'Enter'),
      line('Pause a live list', 'p'), line('This list', '?')),
    acts(button('Close', { onclick: close, autofocus: true })),
  ]);
}

export function listenToKeys(): void {
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open], :popover-open')) return;
    const writing = event.target instanceof Element && event.target.closest<HTMLElement>('input, textarea, select');
    if (event.key === 'Escape') leave(writing || null);
    else if (!writing && press(event.key)) event.preventDefault();
  });
}

function leave(writing: HTMLElement | null): void {
  const side = document.querySelector('.side.open');
  if (leap) land();
  else if (side) side.classList.remove('open');
  else if (!openScreen()?.escape?.(writing !== null)) writing?.blur();
}

/** Does what a key is for; false when it is for nothing. */
function press(key: string): boolean {
  if (leap) {
    land();
    const row = SCREENS.find(({ letter }) => letter === key);
    if (row) location.hash = `#/${row.id}`;
    return row !== undefined;
  }

  const run = { '/': search, '?': help, j: () => step(1), k: () => step(-1), e: () => openScreen()?.edit?.(), p: () => openScreen()?.pause?.(), g: offer }[key];
  run?.();
  return run !== undefined;
}

/** Shows where the next key leads. */
function offer(): void {
  leap = h('div.leap', { role: 'status' }, SCREENS.map(({ title, letter }) => h('span', h('kbd', letter), ` ${title}`)));
  document.body.append(leap);
  landing = setTimeout(land, LEAP_MS);
}

function land(): void {
  clearTimeout(landing);
  leap?.remove();
  leap = null;
}

function step(by: number): void {
  const rows = [...main.querySelectorAll<HTMLElement>('[data-row]')].filter((row) => row.offsetParent);
  const focused = rows.findIndex((row) => row.contains(document.activeElement));
  const current = focused < 0 ? rows.findIndex((row) => row.hasAttribute('aria-current')) : focused;
  const next = rows[Math.min(rows.length - 1, Math.max(0, current + by))];
  next?.focus();
  next?.scrollIntoView({ block: 'nearest' });
}
