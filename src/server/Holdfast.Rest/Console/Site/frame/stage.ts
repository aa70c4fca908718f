// Holds the screen that is open.
import { Problem } from '../api/problem.js';
import { now } from '../cluster/live.js';
import { judge } from '../cluster/verdict.js';
import { go } from '../parts/buttons.js';
import { blank, bones, head } from '../parts/panels.js';
import { h, type Child } from '../view/elements.js';
import { render } from '../view/render.js';
import { address } from './address.js';
import type { Page, Screen } from './page.js';
import { may, refused } from './rights.js';
import { currentSession, loggedOutSince } from './session.js';
import { makerOf, SCREENS, type ScreenRow } from './screens.js';

interface Open {
  readonly path: string;
  readonly row: ScreenRow | undefined;
  readonly end: AbortController;
  screen: Screen | null;
}

const main = document.querySelector('main')!;
let open: Open | null = null;

export const openScreen = (): Screen | null => open?.screen ?? null;

/** Shows what the address names. A screen that is open already is told, and stays. */
export function showScreen(): void {
  if (location.hash === '#main') return main.focus();
  const { path } = address();
  document.body.dataset.screen = path;
  document.querySelector('.side')?.classList.remove('open');
  if (open?.path === path) {
    open.screen?.moved?.();
    return drawScreen();
  }

  const isFirst = open === null;
  open?.screen?.leave?.();
  open?.end.abort();
  open = { path, row: SCREENS.find((row) => row.id === path), end: new AbortController(), screen: null };
  main.replaceChildren();
  drawScreen();
  main.scrollTop = 0;
  if (!isFirst) main.querySelector<HTMLElement>('h1, input')?.focus({ preventScroll: true });
}

export function drawScreen(): void {
  if (!open) return;
  const { row } = open;
  render(main, contentOf(open));
  const { cluster } = now();
  const verdict = cluster && judge(cluster, now());
  document.title = `${verdict && verdict.level !== 'ok' ? `${verdict.word}: ` : ''}${row?.title ?? 'Not found'} · ${cluster?.name ?? 'Holdfast'}`;
}

function contentOf(here: Open): Child {
  const { row } = here;
  const session = currentSession();
  const { cluster, failure } = now();
  if (!row) return h('div.page', blank('search', 'There is no such page', `The address ends in \`${here.path}\`.`, go('Overview', '#/overview')));
  if (row.needs && !may(session, row.needs[0])) return h('div.page', head(row.title), h('section.panel', refused(session, row.title.toLowerCase(), row.needs[1])));
  if (!cluster) {
    const isRefused = failure instanceof Problem && failure.code === 'forbidden';
    return h('div.page', head(row.title), h('section.panel', isRefused ? refused(session, 'the cluster status, which every screen needs',
      '+info') : bones(8)));
  }

  const make = makerOf(row, drawScreen);
  if (!make) return h('div.page', head(row.title), h('section.panel', bones(8)));
  here.screen ??= make(pageOf(here));
  return here.screen.render();
}

const pageOf = (here: Open): Page => ({
  get ask() { return address().ask; },
  get cluster() { return now().cluster!; },
  get session() { return currentSession(); },
  redraw: () => { if (here === open && here.screen) drawScreen(); },
  every: (ms, run) => {
    const timer = setInterval(() => { if (!document.hidden && !loggedOutSince()) run(); }, ms);
    here.end.signal.addEventListener('abort', () => clearInterval(timer));
  },
  end: here.end.signal,
});
