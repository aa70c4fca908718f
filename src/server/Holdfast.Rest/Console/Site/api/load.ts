import { askJson, type Question } from './http.js';
import type { Schemas } from './types.js';

export type LoadSpan = '15m' | '6h' | '7d';

/** `GET /v1/cluster/load`: figures over time, the oldest first; null where nothing was measured. */
export type LoadBody = Schemas['Load'];

export const readLoad = (span: LoadSpan, question: Question = {}): Promise<LoadBody> => askJson('v1/cluster/load', { ...question, query: { span } });
