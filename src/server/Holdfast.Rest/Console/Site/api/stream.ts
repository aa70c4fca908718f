// Reads answers that come bit by bit: lines, and server-sent events (HTML Living Standard §9.2) as far as nodes send them, with a name, an id, and data of one line.
import { ask, type Question } from './http.js';
import { Problem } from './problem.js';

/** The pauses before a broken stream is opened again. */
export const FIRST_PAUSE_MS = 250;
export const LONGEST_PAUSE_MS = 15_000;
/** A node sends something every second. */
const SILENCE_MS = 12_000;

export interface ServerEvent {
  readonly name: string;
  readonly id: string | null;
  readonly data: string;
}

/** Whether opening a stream again would fail in the same way. */
export const isFinal = (failure: unknown): boolean => failure instanceof Problem && failure.status < 500 && failure.status !== 429;

export const rest = (ms: number, signal: AbortSignal): Promise<void> => new Promise((done) => {
  const timer = setTimeout(done, ms);
  signal.addEventListener('abort', () => { clearTimeout(timer); done(); }, { once: true });
});

/** Opens a stream of events. Throws if the node falls silent. */
export async function* openEvents(path: string, query: NonNullable<Question['query']>, signal: AbortSignal): ReturnType<typeof eventsOf> {
  const silence = new AbortController();
  const answer = await ask(path, { query, signal: AbortSignal.any([signal, silence.signal]) });
  const listen = (): number => setTimeout(() => silence.abort(), SILENCE_MS);
  let timer = listen();
  try {
    for await (const portion of eventsOf(answer)) {
      clearTimeout(timer);
      yield portion;
      timer = listen();
    }
  } finally {
    clearTimeout(timer);
  }
}

/** Gives events in the portions in which they arrive, with how much was read for them. */
async function* eventsOf(answer: Response): AsyncGenerator<{ readonly events: readonly ServerEvent[]; readonly size: number }> {
  const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
  const take = reading();
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) yield { events: take(read.value), size: read.value.length };
  } finally {
    void reader.cancel().catch(() => undefined);
  }
}

/** Makes what takes the text piece by piece, and gives the events that end in each. */
function reading(): (text: string) => readonly ServerEvent[] {
  /** The beginning of a line. A value may be megabytes long, so its pieces are joined only once. */
  let rest: string[] = [];
  let name = '';
  let id: string | null = null;
  let data = '';

  return (text) => {
    const lines = text.split('\n');
    rest.push(lines[0]!);
    if (lines.length === 1) return [];
    lines[0] = rest.join('');
    rest = [lines.pop()!];
    const events: ServerEvent[] = [];
    for (const line of lines) {
      if (line.startsWith('data: ')) data = line.slice(6);
      else if (line.startsWith('id: ')) id = line.slice(4);
      else if (line.startsWith('event: ')) name = line.slice(7);
      else if (line === '' && name) {
        events.push({ name, id, data });
        [name, id, data] = ['', null, ''];
      }
    }

    return events;
  };
}

/** Gives each line as soon as it is whole. */
export async function* linesOf(answer: Response): AsyncGenerator<string> {
  const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const lines = (rest + read.value).split('\n');
      rest = lines.pop()!;
      yield* lines;
    }
  } finally {
    void reader.cancel().catch(() => undefined);
  }
}
