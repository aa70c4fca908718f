// The session that the page works with. When it is over, the page stays as it is, typed text and all, and what was asked meanwhile goes on after the login.
import { whenLoggedOut } from '../api/http.js';
import type { Session } from '../api/session.js';
import type { Dialog } from '../parts/dialogs.js';
import { loginDialog } from './login.js';

interface Interruption {
  readonly since: Date;
  readonly over: Promise<void>;
  readonly end: () => void;
}

let session: Session;
let interruption: Interruption | null = null;
let asking: Dialog | null = null;
let tell: () => void = () => undefined;

export const currentSession = (): Session => session;
export const loggedOutSince = (): Date | null => interruption?.since ?? null;

export function beginSession(first: Session, changed: () => void): void {
  session = first;
  tell = changed;
  whenLoggedOut(waitForLogin);
}

/** Goes on as a user. Another one than before gets a fresh page, since what stands on this one is somebody else's. */
export function goOnAs(next: Session): void {
  if (session.logged_in && next.user !== session.user) return location.reload();
  session = next;
  asking?.close();
  interruption?.end();
  interruption = null;
  tell();
}

export function askToLogIn(): void {
  if (asking) return;
  const text = !interruption ? 'Log in with your password or secret.'
    : session.logged_in ? `The session of ${session.user} has ended. Log in to continue where you left off.`
    : 'The cluster now requires a login. Log in to continue where you left off.';
  asking = loginDialog(text, session.logged_in ? session.user : '', goOnAs, () => { asking = null; });
}

/** What the user wants done asks for the login again, even if that was closed; what the page does by itself waits. */
function waitForLogin(isBehest: boolean): Promise<void> {
  const isFirst = interruption === null;
  const current = interruption ??= interrupt();
  if (isFirst || isBehest) askToLogIn();
  if (isFirst) tell();
  return current.over;
}

function interrupt(): Interruption {
  let end = (): void => undefined;
  const over = new Promise<void>((done) => { end = done; });
  return { since: new Date(), over, end };
}
