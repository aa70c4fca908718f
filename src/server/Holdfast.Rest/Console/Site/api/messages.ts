// Follows a subscription or MONITOR (docs/reference/http-api.md, "Subscriptions and MONITOR"). Neither can resume after a gap.
import { Problem } from './problem.js';
import { FIRST_PAUSE_MS, isFinal, LONGEST_PAUSE_MS, openEvents, rest } from './stream.js';
import type { Schemas } from './types.js';

export interface Listener {
  readonly signal: AbortSignal;
  /** The stream has started, or started again. */
  ready(): void;
  /** The JSON data of the events that arrived together, and the approximate bytes read for them. */
  take(data: readonly string[], size: number): void;
  /** The stream broke off, and is opened again after a pause. */
  lost(): void;
}

/** Listens until the signal. Throws if the stream is refused or killed, because a retry would not help. */
export async function listen(path: string, { signal, ready, take, lost }: Listener): Promise<void> {
  for (let pause = FIRST_PAUSE_MS; !signal.aborted; pause = Math.min(pause * 2, LONGEST_PAUSE_MS)) {
    try {
      for await (const { events, size } of openEvents(path, {}, signal)) {
        if (signal.aborted) return;
        if (events[0]?.name === 'ready') {
          pause = FIRST_PAUSE_MS;
          ready();
        }

        take(events.filter(({ name }) => name === 'message' || name === 'command').map(({ data }) => data), size);
        const end = events.find(({ name }) => name === 'end');
        if (end && (JSON.parse(end.data) as Schemas['StreamEnd']).reason === 'killed') {
          throw new Problem(400, 'killed', 'The stream was disconnected with CLIENT KILL.', null);
        }
      }
    } catch (failure) {
      if (isFinal(failure) || (failure instanceof Problem && failure.code === 'memory-full')) throw failure;
    }

    if (signal.aborted) return;
    lost();
    await rest(pause, signal);
  }
}
