// How a restore ended.
import type { Restored } from '../../api/backups.js';
import { Problem } from '../../api/problem.js';
import { explain } from '../../parts/failures.js';
import { h, type Child } from '../../view/elements.js';
import { clock, num, plural } from '../../view/text.js';

/** Refusals that come before anything is changed. */
const BEFORE = ['already-exists', 'bad-request', 'damaged-backup', 'forbidden', 'not-found'];

export function describeOverwritten(count: number | undefined): string {
  return count === undefined ? '' : ` (${num(count)} overwritten)`;
}

export function describeResult(
  { cluster, time, keys, deleted, overwritten, kept, evicted, users, exact, undo_point, undo_problem }: Restored, isOwn: boolean,
): Child {
  return [
    h('b', 'Restored '), `the data of ${isOwn ? 'this cluster' : `cluster ${cluster}`} as of ${clock(new Date(time))}`,
    users > 0 && `, with ${plural(users, 'user')}`, ': ',
    `${plural(keys, 'key')} restored${describeOverwritten(overwritten)}, `,
    `${kept === undefined ? `${num(deleted)} deleted` : `${num(kept)} left unchanged`}. `,
    evicted !== undefined && `The cluster reached its memory limit and evicted ${plural(evicted, 'key')}. `,
    !exact && 'Some writes after that time are missing from the backup. ',
    undo_point && ['The previous state was saved as restore point ', h('code', undo_point), '.'],
    undo_problem && `The previous state could not be saved: ${undo_problem}`,
  ];
}

export function describeFailure(failure: unknown): readonly [title: string, text: string] {
  return failure instanceof Problem && failure.outcome !== 'unknown' && BEFORE.includes(failure.code)
    ? ['Nothing was restored.', explain(failure)]
    : ['The restore failed.', `${explain(failure)} If it had started to write, the Backups screen offers to resume it.`];
}
