// Which lines two texts have in common: the longest common subsequence (Myers 1986, "An O(ND) difference algorithm and its variations").
// It takes as long as there are differences, however long the texts are.

/** Two texts with more differences than this have little in common, and finding it would take too long. */
const MOST_DIFFERENCES = 4000;

export type Place = readonly [theirs: number, mine: number];

/** Where those lines are on both sides, in their order. There are none where the texts differ too much. */
export function commonLines(theirs: readonly string[], mine: readonly string[]): readonly Place[] {
  /** For each number of differences: how many of their lines can be passed when the first 0, 1, 2… of those are lines that only they have. */
  const passed: Int32Array[] = [];
  for (let differences = 0; differences <= MOST_DIFFERENCES; differences++) {
    const reached = new Int32Array(differences + 1);
    for (let removed = 0; removed <= differences; removed++) {
      const ahead = 2 * removed - differences;
      let at = start(passed.at(-1), removed);
      while (at < theirs.length && at - ahead < mine.length && theirs[at] === mine[at - ahead]) at++;
      reached[removed] = at;
      if (at >= theirs.length && at - ahead >= mine.length) return wayTo([theirs.length, mine.length], passed);
    }

    passed.push(reached);
  }

  return [];
}

/** Whether the last difference is best a line that only I have. `before`: what one more difference begins from. */
const isAdded = (before: Int32Array, removed: number): boolean => removed === 0 || (removed < before.length && before[removed - 1]! < before[removed]!);

function start(before: Int32Array | undefined, removed: number): number {
  if (!before) return 0;
  return isAdded(before, removed) ? before[removed]! : before[removed - 1]! + 1;
}

/** Goes back from the ends of both texts. */
function wayTo([theirs, mine]: Place, passed: readonly Int32Array[]): readonly Place[] {
  const common: Place[] = [];
  for (let differences = passed.length; differences >= 0; differences--) {
    const before = passed[differences - 1];
    const removed = (theirs - mine + differences) / 2;
    const first = start(before, removed);
    while (theirs > first) common.push([--theirs, --mine]);
    if (before && isAdded(before, removed)) mine--;
    else theirs--;
  }

  return common.reverse();
}
