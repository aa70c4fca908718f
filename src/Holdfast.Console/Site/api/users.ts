// Who may do what (docs/http.md, "Making users").
import { askJson, sendJson, type Question } from './http.js';

export type Role = 'reader' | 'writer' | 'admin';

export interface Secret {
  readonly name: string;
  readonly made: string | null;
  readonly ends: string | null;
  readonly last_used: string | null;
}

/** What a user may take of each node; 0 is no limit. */
export interface Limits {
  readonly requests: number;
  readonly bytes: number;
  readonly connections: number;
}

export interface User {
  readonly name: string;
  readonly enabled: boolean;
  /** Null when the rules are those of no role. */
  readonly role: Role | null;
  readonly prefixes: readonly string[] | null;
  readonly rules: readonly string[];
  readonly secrets: readonly Secret[];
  readonly has_password: boolean;
  readonly limits: Limits;
}

/** What is to change, or to be so from the start. */
export interface UserChange {
  readonly enabled?: boolean;
  readonly role?: Role;
  readonly prefixes?: readonly string[];
  readonly rules?: readonly string[];
  readonly limits?: Limits;
  /** Empty: none any more. */
  readonly password?: string;
}

export interface NewSecret {
  readonly name: string;
  readonly ttl?: string;
}

export interface NewUser extends UserChange {
  readonly name: string;
  readonly secret?: NewSecret;
  readonly no_secret?: boolean;
}

const PATH = 'v1/users';
// A preview must also show a change that leaves no administrator.
const DRY_RUN: Question = { query: { dry_run: true, force: true } };
const forced = (force: boolean): Question => (force ? { query: { force } } : {});
const pathOf = (name: string): string => `${PATH}/${encodeURIComponent(name)}`;

export const readUsers = async (question?: Question): Promise<readonly User[]> => (await askJson<{ users: readonly User[] }>(PATH, question)).users;
/** `force` confirms a change that leaves no administrator. */
export const changeUser = (name: string, change: UserChange, force = false): Promise<User> =>
  sendJson('PATCH', pathOf(name), change, forced(force));
export const removeUser = (name: string, force: boolean): Promise<unknown> => sendJson('DELETE', pathOf(name), undefined, forced(force));

/** The secret is shown this once; null when the user was to have none. */
export const addUser = (user: NewUser): Promise<{ readonly user: User; readonly secret: string | null }> => sendJson('POST', PATH, user);
export const addSecret = (name: string, secret: NewSecret): Promise<{ readonly secret: string }> => sendJson('POST', `${pathOf(name)}/secrets`, secret);
export const endSecret = (name: string, secret: string, force: boolean): Promise<unknown> =>
  sendJson('DELETE', `${pathOf(name)}/secrets/${encodeURIComponent(secret)}`, undefined, forced(force));

/** The user as it would be. Nothing is changed. */
export const rehearse = (name: string, change: UserChange, isNew: boolean, signal: AbortSignal): Promise<User> =>
  (isNew ? sendJson('POST', PATH, { name, ...change, no_secret: true }, { ...DRY_RUN, signal }) : sendJson('PATCH', pathOf(name), change, { ...DRY_RUN, signal }));
