// Keeps one part of the screen up to date, and reloads it when its query changes.
import { isCompacted, isFuture } from '../../api/etcd.js';
import { Problem } from '../../api/problem.js';
import type { Page } from '../../frame/page.js';
import { explain, inset, unread } from '../../parts/failures.js';
import { blank, bones } from '../../parts/panels.js';
import { poll } from '../../parts/polling.js';
import type { Child } from '../../view/elements.js';

export interface Followed<Query, Value> {
  /** Null stops the reads. */
  follow(query: Query | null): void;
  /** Null until the current query has a result. */
  readonly value: Value | null;
  /** Shows the result, or why there is none. */
  render(show: (value: Value) => Child): Child;
}

/** `what` names the thing for error messages, such as "the keys". */
export function following<Query, Value>(
  page: Page, what: string, read: (query: Query, signal: AbortSignal) => Promise<Value>,
): Followed<Query, Value> {
  let query: Query | null = null;
  let value: Value | null = null;
  let failure: unknown = null;
  const polled = poll(page, async (signal) => {
    // A refusal would only repeat, and each one is recorded as an event.
    if (query === null || isRefusal(failure)) return;
    try {
      const result = await read(query, signal);
      if (!signal.aborted) [value, failure] = [result, null];
    } catch (error) {
      if (!signal.aborted) failure = error;
    }
  }, () => undefined);
  const retry = (): void => {
    failure = null;
    polled.refresh();
  };
  return {
    get value() { return isRefusal(failure) ? null : value; },
    follow: (next) => {
      if (JSON.stringify(next) === JSON.stringify(query)) return;
      [query, value] = [next, null];
      retry();
    },
    render: (show) => {
      if (failure !== null && (value === null || isRefusal(failure))) return explainFailure(what, failure, retry);
      return value === null ? bones(6) : [failure !== null && inset('warn', `This may be out of date. ${explain(failure)}`), show(value)];
    },
  };
}

const isRefusal = (failure: unknown): boolean => failure instanceof Problem && (failure.status === 400 || failure.status === 403);

function explainFailure(what: string, failure: unknown, retry: () => void): Child {
  if (isCompacted(failure)) return blank('events', 'This revision has been compacted', 'Choose a later one.');
  if (isFuture(failure)) return blank('events', 'This revision doesn’t exist yet', 'Choose an earlier one.');
  if (failure instanceof Problem && failure.detail === 'user name is empty') return blank('lock', 'Log in to read this keyspace');
  return failure instanceof Problem && failure.code === 'forbidden'
    ? blank('lock', `You don’t have permission to read ${what}`,
      'As in etcd, you need access to all keys that a request covers. If your access is limited to a prefix, search for that prefix.')
    : unread(`Could not read ${what}`, failure, retry);
}
