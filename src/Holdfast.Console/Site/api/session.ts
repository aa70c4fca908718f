import { ask, askJson, sendJson } from './http.js';
import { keepToken } from './nodes.js';
import type { Schemas } from './types.js';

export type Session = Omit<Schemas['Session'], 'token'>;
/** What a user may do at all; the keys it may do it with are in its rules. */
export type Right = Session['may'][number];

const PATH = 'v1/session';

export const whoAsks = (): Promise<Session> => askJson<Session>(PATH);

export async function logIn(by: Schemas['NewSession']): Promise<Session> {
  const { token, ...session } = await sendJson<Schemas['Session']>('POST', PATH, by, { isLogin: true });
  keepToken(token ?? null);
  return session;
}

export async function logOut(): Promise<void> {
  keepToken(null);
  await ask(PATH, { method: 'DELETE' });
}

/** Gets what other nodes know this page's user by, in case its own is gone later. */
export async function renewToken(): Promise<void> {
  const { token } = await sendJson<Schemas['SessionToken']>('POST', `${PATH}/token`, undefined, { isRead: true });
  keepToken(token);
}
