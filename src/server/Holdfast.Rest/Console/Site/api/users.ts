// Users and their permissions (docs/internals/admin-api.md, "Users").
import { askJson, sendJson, type Question } from './http.js';
import type { Schemas } from './types.js';

/** Its `role` is null when its rules match no role. */
export type User = Schemas['User'];
export type Role = NonNullable<User['role']>;
export type Secret = User['secrets'][number];
/** What a user may take of each node; 0 is no limit. */
export type Limits = User['limits'];
export type UserChange = Schemas['UserChange'];
export type NewSecret = Schemas['NewSecret'];
export type NewUser = Schemas['NewUser'];

const PATH = 'v1/users';
// A preview must also show a change that leaves no administrator.
const DRY_RUN: Question = { query: { dry_run: true, force: true } };
const forced = (force: boolean): Question => (force ? { query: { force } } : {});
/** Browsers resolve the segments `.` and `..`, even if they are percent-encoded. The server ignores a space after these names. */
const segment = (name: string): string => encodeURIComponent(name === '.' || name === '..' ? `${name} ` : name);
const pathOf = (name: string): string => `${PATH}/${segment(name)}`;

export const readUsers = async (question?: Question): Promise<readonly User[]> => (await askJson<Schemas['Users']>(PATH, question)).users;
/** `force` confirms a change that leaves no administrator. */
export const changeUser = (name: string, change: UserChange, force = false): Promise<User> =>
  sendJson('PATCH', pathOf(name), change, forced(force));
export const removeUser = (name: string, force: boolean): Promise<unknown> => sendJson('DELETE', pathOf(name), undefined, forced(force));

/** The secret is shown this once; null when the user was to have none. */
export const addUser = (user: NewUser): Promise<Schemas['MadeUser']> => sendJson('POST', PATH, user);
export const addSecret = (name: string, secret: NewSecret): Promise<Schemas['MadeSecret']> =>
  sendJson('POST', `${pathOf(name)}/secrets`, secret);
export const endSecret = (name: string, secret: string, force: boolean): Promise<unknown> =>
  sendJson('DELETE', `${pathOf(name)}/secrets/${segment(secret)}`, undefined, forced(force));

/** The user as it would be. Nothing is changed. */
export const rehearse = (name: string, change: UserChange, isNew: boolean, signal: AbortSignal): Promise<User> =>
  (isNew ? sendJson('POST', PATH, { name, ...change, no_secret: true }, { ...DRY_RUN, signal }) : sendJson('PATCH', pathOf(name), change, { ...DRY_RUN, signal }));
