// Costly patterns that the nodes have observed, with one entry for each kind.
import type { Hint } from '../../api/diagnostics.js';
import { keyLink } from '../../parts/keylinks.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { clock, rich } from '../../view/text.js';
import { nameOf, type Gathered } from './nodes.js';

/** A pattern such as an occasional KEYS shows up in only one interval, so its hint stays for a while. */
const KEEP_MS = 120_000;
const MAX_LINES = 4;

export interface Finding { readonly node: number | null; readonly hint: Hint; readonly time: Date }

export const findingsOf = ({ replies }: Gathered<{ readonly hints: readonly Hint[] }>): Finding[] =>
  replies.flatMap(({ node, body }) => body.hints.map((hint) => ({ node, hint, time: new Date() })));

/** Adds new findings, and drops those that they replace or that have become old. */
export const remember = (old: readonly Finding[], fresh: readonly Finding[]): Finding[] => [
  ...fresh,
  ...old.filter(({ node, hint, time }) =>
    Date.now() - time.getTime() < KEEP_MS && !fresh.some((one) => one.node === node && one.hint.code === hint.code)),
];

/** For each kind, the findings of a measurement replace those from the counters, because they name the keys. */
export function hints(measured: readonly Finding[], counted: readonly Finding[]): Child {
  const codes = new Set([...measured, ...counted.toSorted((a, b) => a.hint.code.localeCompare(b.hint.code))].map(({ hint }) => hint.code));
  return [...codes].map((code) => {
    const source = measured.some(({ hint }) => hint.code === code) ? measured : counted;
    const same = source.filter(({ hint }) => hint.code === code).sort((a, b) => (a.node ?? -1) - (b.node ?? -1));
    const [first] = same;
    if (!first) return null;
    const { title, advice } = first.hint;
    return h('article.finding', { key: code },
      h('h3', h('span.warn', icon('warn')), title),
      h('dl', h('dt', 'Observed'), h('dd', same.slice(0, MAX_LINES).map(line),
        same.length > MAX_LINES && h('p.dim', `And ${same.length - MAX_LINES} more like these.`),
        code === 'spanning-keys' && source === counted && h('p.dim', 'Measure the hot keys to see which keys these are.')),
      h('dt', 'What to change'), h('dd', rich(advice))));
  });
}

const line = ({ node, hint, time }: Finding): Child => h('p',
  rich(hint.observed), ' ', h('span.dim.num', `(${nameOf(node)}, ${clock(time)})`),
  hint.keys.length > 0 && h('span.examples', hint.keys.map((key) => h('span', keyLink(key)))));
