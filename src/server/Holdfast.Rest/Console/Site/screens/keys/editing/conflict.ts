// Somebody else was faster: both versions side by side, and what can be done.
import type { Basis, Stored } from '../../../api/keys.js';
import { button } from '../../../parts/buttons.js';
import { h, type Child } from '../../../view/elements.js';
import { icon } from '../../../view/icons.js';
import { num, plural } from '../../../view/text.js';
import { remaining } from '../list/rows.js';
import { compare, fold, isAlike, type Difference } from './diff.js';
import { editableOf } from './shape.js';

const LINES_AROUND = 3;
const LONG_LINES = 60;

/** What is in the cluster instead of what was edited. */
export interface Clash {
  /** Null: there is no such key any more. */
  readonly theirs: Stored | null;
  /** When the value that was to be saved expires. */
  readonly expires: number | null;
  readonly basis: Basis;
  readonly rows: Comparison;
  readonly isSameValue: boolean;
}

/** `mine`: what was to be saved. */
export function clashOf(theirs: Stored | null, mine: Uint8Array<ArrayBuffer>, expires: number | null, basis: Basis): Clash {
  const rows = theirs ? compareValues(theirs.bytes, mine) : [];
  return { theirs, expires, basis, rows, isSameValue: rows.every((row) => typeof row === 'number' || isAlike(row)) };
}

/** Lines side by side. A number stands for that many unchanged lines. */
export type Comparison = readonly (Difference | number)[];

export function compareValues(theirs: Uint8Array<ArrayBuffer>, mine: Uint8Array<ArrayBuffer>): Comparison {
  const rows = compare(linesOf(theirs), linesOf(mine));
  return rows.length > LONG_LINES ? fold(rows, LINES_AROUND) : rows;
}

export const versus = (rows: Comparison, aboutTheirs: string, aboutMine: string): HTMLElement => h('div.versus',
  h('div', h('h2', 'In the cluster ', h('small', aboutTheirs)), side(rows, 'theirs')),
  h('div', h('h2', 'Yours ', h('small', aboutMine)), side(rows, 'mine')));

export interface Ways {
  keepTheirs(): void;
  goOn(): void;
  save(): void;
}

export function conflict({ theirs, expires, basis, rows, isSameValue }: Clash, ways: Ways): Child {
  if (theirs === null) {
    return [conflictNote('This key was deleted or expired while you were editing it.', 'Nothing was saved.'),
      conflictActs(ways, 'Leave it deleted', 'Recreate it with your version')];
  }

  const from = basis === 'absent' ? 'new key' : `based on revision ${num(basis)}`;
  return [
    conflictNote('This key was changed while you edited it.',
      isSameValue
        ? 'Nothing was saved. The values are the same, but the expiry times differ.'
        : 'Nothing was saved. Lines that differ are marked ≠.'),
    versus(rows, `revision ${num(theirs.revision)}, ${lifetime(theirs.expires)}`, `${from}, ${lifetime(expires)}`),
    conflictActs(ways, 'Keep the cluster’s version', 'Overwrite with yours'),
  ];
}

export const conflictNote = (what: string, then: string): HTMLElement =>
  h('div.inset.warn', { role: 'alert' }, icon('warn'), h('span', h('b', `${what} `), then));

export const conflictActs = ({ keepTheirs, goOn, save }: Ways, theirs: string, mine: string): HTMLElement => h('div.row',
  button(theirs, { onclick: keepTheirs }), button('Continue editing',
    { onclick: goOn }), button(mine, { kind: 'danger push', onclick: save }));

const linesOf = (bytes: Uint8Array<ArrayBuffer>): readonly string[] => editableOf(bytes).text.split('\n');
export const lifetime = (expires: number | null): string => (expires === null ? 'never expires' : `expires in ${remaining(expires)}`);

const side = (rows: Comparison, which: 'theirs' | 'mine'): HTMLElement => h('div.diff',
  { tabindex: 0, role: 'region', 'aria-label': which === 'theirs' ? 'In the cluster' : 'Yours' },
  rows.map((row) => (typeof row === 'number' ? h('div.alike', `${plural(row, 'line')} unchanged`)
    : row[which] === null ? h('div.none') : h('div', { class: !isAlike(row) && which }, !isAlike(row) && h('span.hush', 'differs: '), row[which]))));
