// Copies of all keys outside the cluster (docs/http.md, "Backups").
import { ask, askJson, sendJson, type Question } from './http.js';
import { NoAnswer, Problem, type ProblemFields } from './problem.js';
import { linesOf } from './stream.js';

/** Times are written as `10s`, `12h` or `14d`. */
export interface Schedule {
  /** How often what has changed is written. */
  readonly every: string;
  /** How often all keys are copied. */
  readonly copy_every: string;
  readonly keep: string;
  readonly paused: boolean;
}

/** A copy of all keys with the changes after it: any moment between the two times can be restored. */
export interface Copy {
  readonly id: string;
  readonly from: string;
  readonly until: string | null;
  readonly pairs: number;
  readonly bytes: number;
  /** Whether it was read back, and is whole. */
  readonly checked: boolean;
}

/** The state just before a flush, a deletion by prefix or a restore. */
export interface Point {
  readonly name: string;
  readonly cause: string;
  /** The database or prefix that was deleted. */
  readonly scope: string;
  readonly time: string;
  readonly keys: number | null;
  /** False when it lacks the last writes before the deletion. */
  readonly exact: boolean;
}

export interface BackupsBody {
  readonly place: string;
  readonly schedule: Schedule;
  /** The copies of each cluster that has some in this place, the newest first. */
  readonly clusters: readonly { readonly id: string; readonly backups: readonly Copy[]; readonly points?: readonly Point[] }[];
}

export interface Wish {
  readonly cluster: string;
  /** The newest moment up to this time; the newest of all when left out. */
  readonly at?: string;
  /** A named restore point, instead of a time. */
  readonly point?: string;
  readonly prefix: string;
  /** What the restored keys get in front. */
  readonly into: string;
  readonly replace: boolean;
  readonly users: boolean;
}

export interface Restored {
  readonly cluster: string;
  readonly time: string;
  readonly users: number;
  readonly keys: number;
  readonly deleted: number;
  /** False when writes before the wanted moment are left out. */
  readonly exact: boolean;
  /** The restore point with the state from before, or why there is none. */
  readonly undo_point: string | null;
  readonly undo_problem: string | null;
}

/** How far long work is. */
export interface Progress {
  readonly doing: string;
  readonly done: number;
  readonly of?: number;
  readonly unit: string;
}

export interface Following {
  /** Ends the work. */
  readonly signal: AbortSignal;
  told(progress: Progress): void;
}

const PATH = 'v1/backups';
/** The list is read from where the backups are, which may be far away. */
const PATIENCE_MS = 30_000;

export const readBackups = (question: Question = {}): Promise<BackupsBody> => askJson(PATH, { patienceMs: PATIENCE_MS, ...question });
export const changeSchedule = (change: Partial<Schedule>): Promise<Schedule> => sendJson('PATCH', PATH, change);
export const backUp = (following: Following): Promise<Copy> => work(PATH, {}, following);
export const restore = (wish: Wish, following: Following, { isDryRun = false } = {}): Promise<Restored> =>
  work(`v1/restore${isDryRun ? '?dry_run=true' : ''}`, { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(wish) },
    following);

type Line<T> = Progress | { readonly error: ProblemFields & { readonly status: number } } | T;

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
