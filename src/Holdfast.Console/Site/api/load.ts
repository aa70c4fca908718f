import { askJson, type Question } from './http.js';

export type LoadSpan = '15m' | '6h' | '7d';

/** `GET /v1/cluster/load`: figures over time, the oldest first; null where nothing was measured. */
export interface LoadBody {
  readonly step_ms: number;
  readonly until: string;
  readonly reads: readonly (number | null)[];
  readonly writes: readonly (number | null)[];
  readonly p50_us: readonly (number | null)[];
  readonly p99_us: readonly (number | null)[];
  readonly memory_bytes: readonly (number | null)[];
  readonly max_memory_bytes: number;
  /** Keys a second. Older versions leave it out. */
  readonly evictions?: readonly (number | null)[];
  readonly disk_used_bytes: readonly (number | null)[];
  readonly disk_total_bytes: number;
  readonly nodes: readonly { readonly id: number; readonly operations: readonly (number | null)[] }[];
}

export const readLoad = (span: LoadSpan, question: Question = {}): Promise<LoadBody> => askJson('v1/cluster/load', { ...question, query: { span } });
