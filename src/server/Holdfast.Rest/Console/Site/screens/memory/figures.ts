// Formats the figures of a memory report. An estimate is rounded, and begins with ≈.
import type { MemoryReport } from '../../api/diagnostics.js';
import { bar } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, num, percent } from '../../view/text.js';

export type Usage = MemoryReport['types'][number]['usage'];

export const count = (n: number, isExact: boolean): string => (isExact ? num(n) : `≈\u00a0${num(Number(n.toPrecision(3)))}`);
export const size = (n: number, isExact: boolean): string => (isExact ? bytes(n) : `≈\u00a0${bytes(n)}`);

export function sizeWithMargin({ bytes: value, margin_bytes: margin }: Usage, isExact: boolean): Child {
  return [size(value, isExact), !isExact && margin !== null && h('span.dim.margin', `±${Math.max(1, Math.ceil(100 * margin / value))}%`)];
}

export function share(part: number, whole: number): Child {
  const value = whole > 0 ? part / whole : 0;
  return h('span.gauge', bar(value, 'live'), h('span.num', value < 0.005 ? '<\u00a01\u00a0%' : percent(value)));
}

export const sum = (all: readonly Usage[], field: 'keys' | 'bytes' | 'keys_without_ttl' | 'bytes_without_ttl'): number =>
  all.reduce((total, usage) => total + usage[field], 0);
