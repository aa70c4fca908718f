import { wordsOf } from '../screens/changes/steps.js';
import { same } from './run.js';

export const most = 1;

const told = (type, steps, hasMore = false) => wordsOf({ type, steps, hasMore }).map((word) => (typeof word === 'string' ? word : `[${word.written}]`)).join('');

const counted = { op: 'put', part: 'counters', last_id: '9-0' };
const seen = { op: 'put', part: 'consumer', group: 'g', consumer: 'c' };
const moved = { op: 'put', part: 'group', group: 'g', last_id: '2-0' };
const pending = (op, id) => ({ op, part: 'pending', group: 'g', id, ...(op !== 'take' && { consumer: 'c' }) });

export default {
  'a command on a stream is told without its bookkeeping'() {
    for (const [steps, line] of [
      [[{ op: 'add', part: 'entry', id: '9-0', fields: ['a', '1', 'b', ''] }, counted, { op: 'trim', part: 'entry', id: '3-0' }], 'added [9-0] with [a] = [1], [b] = [""]; trimmed up to [3-0]'],
      [[{ op: 'add', part: 'entry', id: '9-0', fields: ['YQ==', '/wo='], encoding: 'base64' }, counted], 'added [9-0] with [a] = [\\xFF\\n]'],
      [[seen, pending('add', '1-0'), pending('add', '2-0'), moved], 'delivered 2 entries to [c] of [g]'],
      [[seen, pending('put', '1-0')], 'delivered [1-0] again, to [c] of [g]'],
      [[pending('take', '1-0')], '[1-0] no longer pending in [g]'],
      [[seen, moved], 'moved group [g] to [2-0]'],
      [[{ op: 'clear' }, { ...counted, op: 'add' }, { ...moved, op: 'add' }], 'new stream; created group [g]'],
      [[counted], 'last ID set to [9-0]'],
    ]) same(told('stream', steps), line, 'the line');
  },

  'a command on another type is told in its words'() {
    same(told('list', [{ op: 'insert', index: 0, value: 'a' }, { op: 'insert', index: 1, value: 'b' }], true), 'inserted [a] and 1 more; and more', 'a list');
    same(told('hash', [{ op: 'put', field: 'f', value: 'é'.repeat(100) }]), `set [f] to [${'é'.repeat(59)}…]`, 'a hash');
    same(told('zset', [{ op: 'put', member: 'm', score: 7.5 }, { op: 'remove', index: 0, count: 3 }]), 'set [m] to 7.5; removed 3 elements', 'a sorted set');
    same([told('set', []), told('set', [], true)], ['expiry changed', 'a change too large to show'], 'no steps');
    same(told('ReJSON-RL', [], true), 'JSON document changed', 'a document');
    same(told('ReJSON-RL', [{ op: 'clear' }], true), 'new JSON document', 'a new document');
  },
};
