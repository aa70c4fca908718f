// How changes and what lies between them are written.
import { databaseOf } from '../../api/databases.js';
import type { Key } from '../../api/key.js';
import type { Change, Edit, Gap, ValueBeginning } from '../../api/watch.js';
import { keyLabel, keysLink, spellName } from '../../parts/keynames.js';
import { badge } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { bytes, clock, num, plural } from '../../view/text.js';
import type { Mark, Row } from './feed.js';
import { wordsOf, type Word } from './steps.js';

const COLUMNS = ['Seen', 'Change', 'Key', 'Value', 'Revision'];

export const columns = (): HTMLElement => h('li.cols', { 'aria-hidden': 'true', key: 'columns' }, COLUMNS.map((name) => h('span', name)));

export function row({ id, seen, what, isCalm }: Row, prefix: Key, showsValues: boolean): HTMLElement {
  const place = { key: `row-${id}` };
  const change = (level: string, ...cells: readonly Child[]): HTMLElement => h('li', place, { class: isCalm && 'new' }, time(seen), h('span', badge(what.kind, level)), cells);
  switch (what.kind) {
    case 'put': case 'delete': case 'expire':
      return change(what.kind === 'put' ? '' : 'strong', name(what), h('span.told', showsValues && what.value && value(what.value)), h('span.num.dim', num(what.revision)));
    case 'evict':
      return change('strong', name(what), h('span.dim.clip', 'evicted to free memory'), h('span.num.dim', num(what.revision)));
    case 'edit':
      return change('', name(what), h('span.told', showsValues && steps(what)), h('span.num.dim', num(what.revision)));
    case 'flush':
      return change('warn', h('span', `All keys of partition ${what.partition}`), h('span.dim',
        'flushed'), h('span.num.dim', num(what.revision)));
    case 'rested': case 'widened':
      return h('li.rest', place, describe(what, seen));
    default:
      return h('li.hole', place, icon('warn'), h('span', h('b', 'Changes are missing here. '), describe(what, seen)), h('a', { href: keysLink({ prefix }) },
        'Reload the keys'));
  }
}

const time = (seen: Date): HTMLElement => h('span.time.num', `${clock(seen)}.${Math.floor(seen.getMilliseconds() / 100)}`);

const name = ({ key }: Change | Edit): HTMLElement => h('a.mono.clip', { href: keysLink({ key }), title: keyLabel(key), 'data-row': true },
  databaseOf(key) !== 0 && [badge(`db ${databaseOf(key)}`), ' '], h('bdi', keyLabel(key)));

function value({ text, length, isText }: ValueBeginning): Child {
  const isCut = isText ? length > text.length : length > text.length / 3 + 1;
  return [h('span.mono.clip.dim', text), (isCut || !isText) && h('small.num.dim', isText ? `${num(length)} characters` : bytes(length))];
}

/** Rows are drawn again several times a second. */
const worded = new WeakMap<Edit, readonly Word[]>();

function steps(edit: Edit): HTMLElement {
  const words = worded.get(edit) ?? wordsOf(edit);
  worded.set(edit, words);
  return h('span.clip.dim', { title: words.map((word) => (typeof word === 'string' ? word : word.written)).join('') },
    words.map((word) => (typeof word === 'string' ? word : h('bdi.mono', word.written))));
}

function describe(mark: Mark, seen: Date): Child {
  switch (mark.kind) {
    case 'lost': return describeGaps(mark.gaps);
    case 'unknown': return 'The cluster does not recognize the last change shown here. '
      + 'The cluster may have been replaced or restored from a backup.';
    case 'skipped':
      return 'There were too many changes to show, so this page skipped '
        + `${mark.count > 0 ? `up to ${plural(mark.count, 'change')}` : 'some'}. Use a longer prefix to see fewer changes.`;
    case 'rested': return `${mark.isPause ? 'Paused' : 'This page was hidden'} from ${clock(mark.from)} to ${clock(seen)}. `
      + 'The changes from that period were fetched afterwards, and are listed above.';
    case 'widened': return ['Before this point, only keys with the prefix ', h('code', spellName(mark.prefix)), ' were watched.'];
  }
}

function describeGaps(gaps: readonly Gap[]): string {
  const why = gaps.some((gap) => gap.reason === 'epoch')
    ? 'The change history was reset when the cluster was recovered from quorum loss.'
    : 'The cluster keeps about 10 minutes of changes, or less under heavy write load.';
  const [first] = gaps;
  if (gaps.length === 1 && first) return `Partition ${first.partition}, revisions ${num(first.from + 1)} to ${num(first.to)}. ${why}`;
  const missing = gaps.reduce((sum, gap) => sum + Math.max(0, gap.to - gap.from), 0);
  return `Up to ${plural(missing, 'change')} in ${plural(gaps.length, 'partition')}. ${why}`;
}
