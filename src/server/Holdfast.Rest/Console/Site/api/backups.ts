// Copies of all keys outside the cluster (docs/internals/admin-api.md, "Backups").
import { ask, askJson, sendJson, type Question } from './http.js';
import { NoAnswer, Problem } from './problem.js';
import { linesOf } from './stream.js';
import type { Schemas } from './types.js';

type BackedUpCluster = Schemas['Backups']['clusters'][number];

export type BackupsBody = Schemas['Backups'];
/** Times are written as `10s`, `12h` or `14d`. */
export type Schedule = Schemas['BackupSchedule'];
/** A copy of all keys with the changes after it: any time between `from` and `until` can be restored. */
export type Copy = Schemas['Backup'];
/** The state just before a flush, a deletion by prefix or a restore. */
export type Point = BackedUpCluster['points'][number];
/** The console always sends `prefix` and `into`, if only as empty strings. */
export type Wish = Schemas['Restore'] & { readonly prefix: string; readonly into: string };
export type Restored = Schemas['Restored'];
export type Progress = Schemas['Progress'];

export interface Following {
  /** Ends the work. */
  readonly signal: AbortSignal;
  told(progress: Progress): void;
}

const PATH = 'v1/backups';
/** The list is read from where the backups are, which may be far away. */
const PATIENCE_MS = 30_000;

export const readBackups = (question: Question = {}): Promise<BackupsBody> => askJson(PATH, { patienceMs: PATIENCE_MS, ...question });
export const changeSchedule = (change: Schemas['NewBackupSchedule']): Promise<Schedule> => sendJson('PATCH', PATH, change);
export const backUp = (following: Following): Promise<Copy> => work(PATH, {}, following);
export const restore = (wish: Schemas['Restore'], following: Following, { isDryRun = false } = {}): Promise<Restored> =>
  work(`v1/restore${isDryRun ? '?dry_run=true' : ''}`, {
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ ...wish, pattern: wish.pattern || undefined }),
  }, following);
export const resumeRestore = (following: Following): Promise<Restored> => restore({ resume: true }, following);
export const abandonRestores = (): Promise<Response> => ask('v1/restore', { method: 'DELETE' });

type Line<T> = Progress | Schemas['WorkFailure'] | T;

/** The answer says each second how far the work is, and its last line what came of it. */
async function work<T extends object>(path: string, question: Question, { signal, told }: Following): Promise<T> {
  const answer = await ask(path, { ...question, method: 'POST', signal, patienceMs: PATIENCE_MS });
  try {
    for await (const text of linesOf(answer)) {
      const line = JSON.parse(text) as Line<T>;
      if ('error' in line) throw Problem.read(line.error.status, line.error);
      if (!('doing' in line)) return line;
      told(line);
    }
  } catch (failure) {
    if (failure instanceof Problem || signal.aborted) throw failure;
  }

  throw new NoAnswer();
}
