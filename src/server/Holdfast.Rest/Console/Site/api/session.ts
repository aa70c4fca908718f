import { askJson, askJsonAt, sendJson } from './http.js';
import { home, keepToken } from './nodes.js';
import type { Schemas } from './types.js';

export type Session = Omit<Schemas['Session'], 'token'>;
/** What a user may do at all; the keys it may do it with are in its rules. */
export type Right = Session['may'][number];

const PATH = 'v1/session';

export const whoAsks = (): Promise<Session> => askJson<Session>(PATH);

/** Whether the page's own node is ready, and knows the same user. A login at another node has not changed this node's cookie. */
export async function isHomeUsable(): Promise<boolean> {
  try {
    await askJsonAt(home, 'health/ready', { query: { writes: false } });
    const [there, here] = await Promise.all([askJsonAt<Session>(home, PATH), whoAsks()]);
    return there.user === here.user && there.logged_in === here.logged_in;
  } catch {
    return false;
  }
}

export async function logIn(by: Schemas['NewSession']): Promise<Session> {
  const { token, ...session } = await sendJson<Schemas['Session']>('POST', PATH, by, { isLogin: true });
  keepToken(token ?? null);
  return session;
}

/** Ends the session on all nodes. The page's own node goes first, because only it gets the cookie, and can delete it. */
export async function logOut(): Promise<void> {
  try {
    await askJsonAt(home, PATH, { method: 'DELETE' });
  } catch (failure) {
    // Other nodes know the session only by its token. One that has expired ends nothing.
    const { deleted } = await askJson<Schemas['Clear']>(PATH, { method: 'DELETE', isRead: true });
    if (deleted === 0) throw failure;
  }

  keepToken(null);
}

/** Ends all sessions of the user, including this one. */
export async function changePassword(change: Schemas['PasswordChange']): Promise<void> {
  await sendJson('POST', `${PATH}/password`, change);
}

/** Gets what other nodes know this page's user by, in case its own is gone later. */
export async function renewToken(): Promise<void> {
  const { token } = await sendJson<Schemas['SessionToken']>('POST', `${PATH}/token`, undefined, { isRead: true });
  keepToken(token);
}
