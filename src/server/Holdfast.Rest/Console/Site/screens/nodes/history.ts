import type { OperationBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { panel } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { clock, sentence, span } from '../../view/text.js';

const MOST_SHOWN = 6;
const DONE: Readonly<Record<string, string>> = {
  'add-node': 'has joined', 'drain-node': 'was drained', 'remove-node': 'was removed', 'replace-node': 'was rebuilt',
};
const FAILED: Readonly<Record<string, string>> = {
  'add-node': 'did not join', 'drain-node': 'was not drained', 'remove-node': 'was not removed', 'replace-node': 'was not replaced',
};

/** What ended within the last day. */
export function history(cluster: Cluster): Child {
  const ended = cluster.operations.filter((operation) => operation.finished !== null && operation.kind in DONE).slice(-MOST_SHOWN).reverse();
  return ended.length > 0 && panel('Last day', {}, h('ul.past', ended.map(entry)));
}

function entry({ id, kind, node, state, error, started, finished }: OperationBody): HTMLElement {
  const end = new Date(finished ?? started);
  const text = state === 'done' ? DONE[kind] : state === 'cancelled'
    ? `${FAILED[kind]}: the operation was cancelled`
    : `${FAILED[kind]}${error ? `: ${error}` : ''}`;
  const took = end.getTime() - Date.parse(started);
  return h('li', { key: `operation-${id}` }, h('span.num.dim', clock(end, { seconds: false })),
    h('span', { class: state === 'failed' && 'warn' }, icon(state === 'done' ? 'ok' : state === 'failed' ? 'warn' : 'close'), ' ', sentence(`node ${node} ${text}`)),
    state === 'done' && took >= 1000 && h('span.dim', `took ${span(took)}`));
}
