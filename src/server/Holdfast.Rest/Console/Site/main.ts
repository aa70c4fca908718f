// Begins: finds out who asks, follows the cluster, and draws the frame around the screen that the address names.
import { isLoginRequired } from './api/problem.js';
import { logIn, renewToken, whoAsks, type Session } from './api/session.js';
import { follow, refresh } from './cluster/live.js';
import { replaceAddress } from './frame/address.js';
import { drawFrame } from './frame/frame.js';
import { listenToKeys } from './frame/keyboard.js';
import { showLogin } from './frame/login.js';
import { beginSession, loggedOutSince } from './frame/session.js';
import { loadScreens } from './frame/screens.js';
import { drawScreen, showScreen } from './frame/stage.js';
import { explain } from './parts/failures.js';
import { blank, head } from './parts/panels.js';
import { h } from './view/elements.js';
import { render } from './view/render.js';

const TOKEN_RENEWAL_MS = 240_000;
/** What the first screen asks for comes before what the others need. */
const LATER_MS = 1000;

async function begin(): Promise<void> {
  const link = await logInByLink();
  const session = link.session ?? await whoAsks().catch((failure) => askToLogIn(failure, link.fault));
  document.body.dataset.ready = 'true';
  void renewToken().catch(() => undefined);
  setInterval(() => { if (!document.hidden && !loggedOutSince()) void renewToken().catch(() => undefined); }, TOKEN_RENEWAL_MS);

  const draw = (): void => {
    drawFrame();
    drawScreen();
  };
  beginSession(session, draw);
  listenToKeys();
  addEventListener('hashchange', () => {
    showScreen();
    drawFrame();
  });
  showScreen();
  drawFrame();
  follow(draw);
  addEventListener('online', () => void refresh());
  setTimeout(loadScreens, LATER_MS);
}

async function askToLogIn(failure: unknown, note: string | null): Promise<Session> {
  if (isLoginRequired(failure)) return await showLogin(note);
  render(document.querySelector('main')!, h('div.page', head('Holdfast'),
    h('section.panel', blank('wait', 'Waiting for a response', `${explain(failure)} This page retries every second.`))));
  await new Promise((resolve) => setTimeout(resolve, 1000));
  return await whoAsks().catch((next) => askToLogIn(next, note));
}

/** `holdfast dev` prints an address that ends in a one-time token. It is used up, and must not stay in the address. */
async function logInByLink(): Promise<{ readonly session: Session | null; readonly fault: string | null }> {
  const link = /^#link=(\w+)$/.exec(location.hash)?.[1];
  if (!link) return { session: null, fault: null };
  replaceAddress('#/overview');
  return await logIn({ link }).then(
    (session) => ({ session, fault: null }), () => ({ session: null, fault: 'The login link has expired or was already used.' }));
}

void begin();
