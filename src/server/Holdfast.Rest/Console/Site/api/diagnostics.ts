// Reports on traffic, hot keys and memory (docs/internals/admin-api.md).
import { ask } from './http.js';
import { readKey, type Key } from './key.js';
import { NoAnswer, Problem } from './problem.js';
import { linesOf } from './stream.js';
import type { Schemas } from './types.js';

export type Traffic = Schemas['Traffic'];
export type HotKeys = Schemas['HotKeys'];
export type Hint = Traffic['hints'][number];
export type KeyName = Hint['keys'][number];
export type MemoryReport = Schemas['MemoryReport'];

export const nameIn = ({ name, encoding }: KeyName): Key => readKey(name, encoding);

/** Yields a report every second; the last one is complete. Aborting the signal stops the analysis on the node. */
export async function* analyzeMemory(readsAll: boolean, signal: AbortSignal): AsyncGenerator<MemoryReport> {
  const response = await ask('v1/memory', { query: { progress: true, sample: readsAll ? 'all' : null }, signal, patienceMs: 30_000 });
  try {
    for await (const text of linesOf(response)) {
      const line = JSON.parse(text) as MemoryReport | Schemas['WorkFailure'];
      if ('error' in line) throw Problem.read(line.error.status, line.error);
      yield line;
      if (line.complete) return;
    }
  } catch (failure) {
    if (failure instanceof Problem || signal.aborted) throw failure;
  }

  throw new NoAnswer();
}
