// What stands around every screen: the cluster's name and state, the way to the screens, and notes on the connection.
import type { StandbyBody } from '../api/cluster.js';
import { logOut, type Session } from '../api/session.js';
import { baseOf, currentBase, home } from '../api/nodes.js';
import { now, refresh } from '../cluster/live.js';
import { judge, type Verdict } from '../cluster/verdict.js';
import type { Cluster } from '../cluster/cluster.js';
import { button, menu, square, type MenuItem } from '../parts/buttons.js';
import { badge } from '../parts/panels.js';
import { toast } from '../parts/toasts.js';
import { h, type Child } from '../view/elements.js';
import { icon, logo } from '../view/icons.js';
import { render } from '../view/render.js';
import { clock, span } from '../view/text.js';
import { address } from './address.js';
import { help, search } from './keyboard.js';
import { link } from './page.js';
import { changeOwnPassword } from './password.js';
import { may } from './rights.js';
import { askToLogIn, currentSession, loggedOutSince } from './session.js';
import { SCREENS, type ScreenRow } from './screens.js';

const MAX_LINKS = 3;

const place = (selector: string): HTMLElement => document.querySelector<HTMLElement>(selector)!;

export function drawFrame(): void {
  const { cluster, silentSince } = now();
  const verdict = cluster && judge(cluster, now());
  document.body.classList.toggle('stale', silentSince !== null || loggedOutSince() !== null);
  render(place('.top'), top(cluster, verdict));
  render(place('.side'), h('ul', SCREENS.map((row) => entry(row, cluster, verdict))));
  render(place('.notes'), [note(), cluster?.about.standby && standbyNote(cluster.about.standby)]);
}

const top = (cluster: Cluster | null, verdict: Verdict | null): Child => [
  h('button.btn.quiet.square.menu', { type: 'button', 'aria-label': 'Screens', 'aria-controls': 'side', onclick: () => place('.side').classList.toggle('open') }, icon('menu')),
  h('a.brand', { href: '#/overview' }, logo(), h('span.clip', cluster?.name ?? 'Holdfast'), cluster?.about.label && h('span.env', badge(cluster.about.label, 'solid'))),
  verdict && h('a.verdict', { href: '#/overview', class: verdict.level, 'aria-label': `${verdict.word}: ${verdict.text}` },
    icon(verdict.level), h('span.clip', verdict.word, h('span.rest', `: ${verdict.text}`))),
  h('div.tools', h('span.asks', asks(cluster)),
    button('Go to a key', { kind: 'quiet small goto', mark: 'search', onclick: search }),
    h('button.btn.square.quiet', { type: 'button', 'aria-label': 'Keyboard shortcuts', onclick: help }, h('kbd', '?')),
    who(currentSession())),
];

function asks(cluster: Cluster | null): string {
  const host = new URL(currentBase()).host;
  const node = cluster?.nodes.find((one) => one.address === host);
  return now().silentSince ? 'no node responds' : loggedOutSince() ? 'logged out' : `connected to ${node ? `node ${node.id}` : host}`;
}

const who = (session: Session): Child => [
  h('span.who.row.dim', icon('users'), h('span.clip', session.user), !may(session, 'write') && badge('read-only', '', 'lock')),
  menu('Session', 'session-menu', session.logged_in
    ? [['Change password…', 'Needs your current password', () => changeOwnPassword(session.user)],
      ...own(session), ['Log out', `End this session of ${session.user}`,
      () => void logOut().then(() => location.reload(), () => toast('You are still logged in: the cluster could not end the session.'))]]
    : [['Log in…', 'Log in with a password or a secret', askToLogIn]]),
];

const own = (session: Session): readonly MenuItem[] => (may(session, 'users')
  ? [['Password and secrets…', `Manage the credentials of ${session.user}`,
    () => { location.hash = link('users', { user: session.user }); }]]
  : []);

function entry(row: ScreenRow, cluster: Cluster | null, verdict: Verdict | null): HTMLElement {
  const isHere = address().path === row.id;
  const down = cluster?.nodes.filter((node) => node.state === 'down').length ?? 0;
  const count = row.id === 'overview' ? cluster?.problems.length ?? 0 : row.id === 'nodes' ? down : 0;
  return h('li', { class: row.begins && 'gap' }, h('a', { href: `#/${row.id}`, 'aria-current': isHere && 'page' }, icon(row.id), row.title,
    count > 0 && h('span.tally', { class: verdict?.level === 'ok' ? 'warn' : verdict?.level }, count,
      row.id === 'nodes' ? h('span', ' down') : h('span.hush', ' problems'))));
}

/** Nodes don't answer the page of a removed node, and the page can't reach nodes that joined after it was loaded. */
function otherConsoles(cluster: Cluster | null): Child {
  const others = cluster?.nodes.filter((node) => node.state === 'up' && baseOf(node.address) !== home).slice(-MAX_LINKS) ?? [];
  return others.length > 0 && [' If this page’s node was removed, open the console on',
    others.map(({ id, address: at }, index) =>
      [index > 0 ? ', ' : ' ', h('a', { href: `${baseOf(at)}console/${location.hash}` }, `node ${id}`)]), '.'];
}

const standbyNote = ({ primary }: StandbyBody): HTMLElement => h('div.note.info', { key: 'standby' }, icon('lock'),
  h('span', h('b', 'Read-only standby.'), ` Make changes on its primary, ${primary.split(',')[0]}.`));

/** While the page can't reach the node that it came from, or any. */
function note(): Child {
  const { cluster, silentSince, leftHome } = now();
  const loggedOut = loggedOutSince();
  if (loggedOut) {
    return h('div.note', icon('lock'), h('span',
      `The session ended at ${clock(loggedOut)}. The data shown is out of date. Your unsaved input is kept.`),
      button('Log in…', { kind: 'small', onclick: askToLogIn }));
  }

  if (silentSince) {
    return h('div.note.bad', icon('bad'), h('span',
      `No node has responded since ${clock(silentSince)}. `
      + `${cluster ? `The data shown is ${span(Date.now() - silentSince.getTime())} old.` : 'This page keeps retrying.'}`,
      otherConsoles(cluster)),
      button('Retry now', { kind: 'small', onclick: () => void refresh() }));
  }

  return leftHome && h('div.note', icon('warn'), h('span',
    `This page lost its connection to ${location.host} at ${clock(leftHome)} and is now connected to ${new URL(currentBase()).host}.`),
    h('span.push', square('Open the console there', 'leave', { onclick: () => { location.href = `${currentBase()}console/${location.hash}`; } })));
}
