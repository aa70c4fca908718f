import { h } from '../../../view/elements.js';

const LIFETIMES: readonly (readonly [string, string])[] = [['', 'Never'], ['30d', 'In 30 days'], ['90d', 'In 90 days'], ['365d', 'In a year']];

/** When a new secret ends; empty is never. */
export const lifetimes = (id: string, ttl: string, choose: (ttl: string) => void): HTMLElement =>
  h('select', { id, value: ttl, onchange: (event: Event) => choose((event.target as HTMLSelectElement).value) }, LIFETIMES.map(([value, text]) => h('option', { value }, text)));
