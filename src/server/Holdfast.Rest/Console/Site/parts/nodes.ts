// How a node is shown, on each screen alike.
import type { NodeBody } from '../api/cluster.js';
import { h, type Child } from '../view/elements.js';
import { bytes, num } from '../view/text.js';
import { gauge, state, unknown, type Level } from './panels.js';

const STATES: Readonly<Record<NodeBody['state'], readonly [Level, string]>> = {
  up: ['', 'up'], down: ['bad', 'down'], joining: ['wait', 'joining'], draining: ['warn', 'leaving'], removed: ['', 'removed'],
};

/** From here on somebody should look. */
const NEARLY_FULL = 0.8;
/** Here writes are refused. */
const FULL = 0.99;

/** Such a node says nothing of itself now. */
const isSilent = (node: NodeBody): boolean => node.state === 'down' || node.state === 'joining';

export function nodeState(node: NodeBody): HTMLElement {
  if (node.loading) return state('wait', 'loading');
  return node.state === 'draining' && node.replicas === 0 ? state('', 'drained') : state(...STATES[node.state]);
}

export function memoryGauge(node: NodeBody): HTMLElement {
  if (isSilent(node)) return unknown();
  const limit = node.max_memory_bytes ?? 0;
  const part = node.memory_bytes / limit;
  // A cache is meant to be full.
  const level = node.makes_room ? '' : part >= FULL ? 'bad' : part > NEARLY_FULL ? 'warn' : '';
  return limit > 0 ? gauge(part, level) : h('span.num', bytes(node.memory_bytes));
}

export const evictedKeys = (node: NodeBody): Child => (isSilent(node) ? unknown() : num(node.evicted_keys ?? 0));

export function diskGauge(node: NodeBody): HTMLElement {
  if (isSilent(node)) return unknown();
  const { free_bytes: free, total_bytes: total = 0, state: disk } = node.disk;
  const part = 1 - free / total;
  const level = disk === 'full' || disk === 'failed' ? 'bad' : part > NEARLY_FULL ? 'warn' : '';
  return total > 0 ? gauge(part, level) : h('span.num', `${bytes(free)} free`);
}
