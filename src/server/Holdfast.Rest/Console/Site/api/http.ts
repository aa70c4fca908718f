import { isLoginRequired, NoAnswer, Problem } from './problem.js';
import { countOfBases, credentialsFor, currentBase, leaveBase } from './nodes.js';

const PATIENCE_MS = 8000;

export interface Question {
  readonly method?: string;
  readonly query?: Readonly<Record<string, string | number | boolean | readonly string[] | null | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  readonly signal?: AbortSignal;
  /** How long a node may take to begin its answer. */
  readonly patienceMs?: number;
  /** It shows who asks, so there is nobody yet to log in again. */
  readonly isLogin?: boolean;
  /** A POST that changes nothing. Like a GET, it may go to another node, and it waits for a login without asking for one again. */
  readonly isRead?: boolean;
}

/** Waits until the user is back whose session is over. Some calls are made on the user's behest, and others by the page itself. */
export type LogInAgain = (isBehest: boolean) => Promise<void>;

let logInAgain: LogInAgain | null = null;

export function whenLoggedOut(run: LogInAgain): void {
  logInAgain = run;
}

/**
 * Asks a node, and the next one when it doesn't answer. Writes are sent again only with an `Idempotency-Key`, which lets them happen once however often they are sent.
 * Throws a `Problem` when the answer is one, `NoAnswer` when there is none.
 */
export async function ask(path: string, question: Question = {}): Promise<Response> {
  for (;;) {
    try {
      return await askNodes(path, question);
    } catch (failure) {
      if (question.isLogin || !logInAgain || !isLoginRequired(failure)) throw failure;
      // Nothing was done, so it may be asked again, whatever it is.
      await Promise.race([logInAgain(!isRead(question)), aborted(question.signal)]);
    }
  }
}

const isRead = ({ method = 'GET', isRead = false }: Question): boolean => isRead || method === 'GET' || method === 'HEAD';

const aborted = (signal: AbortSignal | undefined): Promise<never> =>
  new Promise((_, fail) => { signal?.addEventListener('abort', () => fail(signal.reason), { once: true }); });

async function askNodes(path: string, question: Question): Promise<Response> {
  const mayRepeat = isRead(question) || 'Idempotency-Key' in (question.headers ?? {});
  for (let tries = countOfBases(); ; tries--) {
    const base = currentBase();
    const response = await tryAsk(base, path, question);
    if (response?.ok || response?.status === 304) return response;
    const problem = response && await Problem.of(response);
    if (problem && !isLeaving(problem)) throw problem;
    leaveBase(base);
    if (tries <= 1 || !(mayRepeat || problem)) throw problem ?? new NoAnswer();
  }
}

export const askJson = async <T>(path: string, question: Question = {}): Promise<T> => await (await ask(path, question)).json() as T;

/** Sends a request to one particular node, without failing over. */
export async function askJsonAt<T>(base: string, path: string, question: Question = {}): Promise<T> {
  const response = await tryAsk(base, path, question);
  if (!response) throw new NoAnswer();
  if (!response.ok) throw await Problem.of(response);
  return await response.json() as T;
}

export const sendJson = <T>(method: string, path: string, body?: unknown, question: Question = {}): Promise<T> => askJson<T>(path, {
  ...question,
  method,
  headers: { ...question.headers, ...(body !== undefined && { 'Content-Type': 'application/json' }) },
  ...(body !== undefined && { body: JSON.stringify(body) }),
});

/** A node that stops, or has only just started, refuses what another can do. */
const isLeaving = (problem: Problem): boolean => problem.status === 503 && (problem.code === 'stopping' || problem.code === 'starting');

async function tryAsk(base: string, path: string, { method = 'GET', query = {}, headers = {}, body, signal, patienceMs = PATIENCE_MS }: Question): Promise<Response | null> {
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), patienceMs);
  try {
    return await fetch(addressOf(base, path, query), {
      method,
      headers: { ...headers, ...credentialsFor(base) },
      ...(body !== undefined && { body }),
      signal: signal ? AbortSignal.any([signal, patience.signal]) : patience.signal,
      cache: 'no-store',
    });
  } catch (failure) {
    if (signal?.aborted) throw failure;
    return null;
  } finally {
    clearTimeout(timer);
  }
}

export function addressOf(base: string, path: string, query: Question['query'] = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === null || value === undefined) continue;
    for (const one of Array.isArray(value) ? value as readonly string[] : [value]) parameters.append(name, String(one));
  }

  const text = parameters.toString();
  return `${base}${path}${text && `?${text}`}`;
}
