import { askJson, type Question } from './http.js';
import type { Schemas } from './types.js';

/** The newest events first. `next` is the `before` of the next page, or null at the end. */
export type EventsPage = Schemas['Events'];
export type ClusterEvent = EventsPage['events'][number];
export type EventKind = ClusterEvent['kind'];

export const readEvents = ({ kind, before, limit }: { kind: EventKind | null; before: string | null; limit: number }, question: Question = {}): Promise<EventsPage> =>
  askJson('v1/events', { ...question, query: { kind, before, limit } });
