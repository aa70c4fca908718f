import { commonLines, type Place } from './common.js';

/** A line of one side; null stands beside a line that only the other side has. */
export interface Difference {
  readonly theirs: string | null;
  readonly mine: string | null;
}

/** Puts the lines of two texts side by side, with as many alike as possible (the longest common subsequence). */
export function compare(theirs: readonly string[], mine: readonly string[]): readonly Difference[] {
  let start = 0;
  while (start < theirs.length && start < mine.length && theirs[start] === mine[start]) start++;
  let end = 0;
  while (end < theirs.length - start && end < mine.length - start && theirs.at(-1 - end) === mine.at(-1 - end)) end++;
  const same = (lines: readonly string[]): readonly Difference[] => lines.map((line) => ({ theirs: line, mine: line }));
  return [
    ...same(theirs.slice(0, start)),
    ...middle(theirs.slice(start, theirs.length - end), mine.slice(start, mine.length - end)),
    ...same(theirs.slice(theirs.length - end)),
  ];
}

function middle(theirs: readonly string[], mine: readonly string[]): readonly Difference[] {
  const places: readonly Place[] = [[-1, -1], ...commonLines(theirs, mine), [theirs.length, mine.length]];
  return places.slice(1).flatMap(([a, b], at) => {
    const [lastA, lastB] = places[at]!;
    return [...pair(theirs.slice(lastA + 1, a), mine.slice(lastB + 1, b)), ...pair(theirs.slice(a, a + 1), mine.slice(b, b + 1))];
  });
}

/** Changed lines stand beside each other as far as there are as many. */
const pair = (theirs: readonly string[], mine: readonly string[]): readonly Difference[] =>
  Array.from({ length: Math.max(theirs.length, mine.length) }, (_, at) => ({ theirs: theirs[at] ?? null, mine: mine[at] ?? null }));

export const isAlike = ({ theirs, mine }: Difference): boolean => theirs === mine;

/** Leaves out long stretches that are alike: a number says how many lines. */
export function fold(rows: readonly Difference[], around: number): readonly (Difference | number)[] {
  const shown = new Set(rows.flatMap((row, at) => (isAlike(row) ? [] : Array.from({ length: 2 * around + 1 }, (_, by) => at + by - around))));
  const folded: (Difference | number)[] = [];
  rows.forEach((row, at) => {
    const last = folded.at(-1);
    if (shown.has(at)) folded.push(row);
    else if (typeof last === 'number') folded[folded.length - 1] = last + 1;
    else folded.push(1);
  });
  return folded;
}
