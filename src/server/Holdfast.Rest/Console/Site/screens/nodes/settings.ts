// Dialogs in which something is typed while its plan stands below: a new node, and the zone and weight of one.
import type { NodeBody } from '../../api/cluster.js';
import type { Cluster } from '../../cluster/cluster.js';
import { change, type NodeChange } from '../../api/placement.js';
import { refresh } from '../../cluster/live.js';
import { link, type Page } from '../../frame/page.js';
import { button, command } from '../../parts/buttons.js';
import { acts, type Live } from '../../parts/dialogs.js';
import { field } from '../../parts/fields.js';
import { explain, inset } from '../../parts/failures.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { rich } from '../../view/text.js';
import { forecast, promises, summary } from './forecast.js';
import { askPlan, type Answer } from './plan.js';
import { filesFor, isLocal, isLoopback, portOf, startOf } from '../../cluster/start.js';

const TYPING_MS = 400;
const MOST_WEIGHT = 1000;

interface Typed {
  address: string;
  zone: string;
  weight: number;
}

const isWeight = (weight: number): boolean => Number.isInteger(weight) && weight >= 1 && weight <= MOST_WEIGHT;

/** Asks for the plan of what is typed, once typing rests. */
export function planner(page: Page, live: Live): { readonly answer: () => Answer; ask(wish: NodeChange | null): void } {
  let answer: Answer = null;
  let timer = 0;
  let round = 0;
  return {
    answer: () => answer,
    ask: (wish) => {
      clearTimeout(timer);
      const mine = ++round;
      const run = async (): Promise<void> => {
        const next = wish && await askPlan(page, wish);
        if (mine !== round) return;
        answer = next;
        live.draw();
      };
      timer = setTimeout(() => void run(), TYPING_MS);
      live.draw();
    },
  };
}

export function showAnswer(answer: Answer): Child {
  if (!answer) return null;
  if ('refusal' in answer) return inset('bad', explain(answer.refusal));
  const { cluster, plan: { plan } } = answer;
  return [h('p', h('b', summary(cluster, plan))), forecast(cluster, plan), promises(cluster, plan)];
}

async function send(wish: NodeChange, done: string, live: Live, fail: (refusal: unknown) => void): Promise<void> {
  try {
    await change(wish);
    live.close();
    toast(done);
  } catch (refusal) {
    fail(refusal);
    live.draw();
  }

  await refresh();
}

/** `first` is what stands there at the beginning: a field that is drawn again keeps what was typed. */
function placeFields(first: Readonly<Typed>, typed: Typed, cluster: Cluster, changed: () => void): Child {
  const onzone = (event: Event): void => {
    typed.zone = (event.currentTarget as HTMLInputElement).value.trim();
    changed();
  };
  const onweight = (event: Event): void => {
    typed.weight = Number((event.currentTarget as HTMLInputElement).value);
    changed();
  };
  return h('div.two',
    field('Zone', h('input', { id: 'node-zone', value: first.zone, list: 'node-zones', autocomplete: 'off', spellcheck: 'false', oninput: onzone }),
      { hint: 'A group of nodes that can fail together, such as a rack. Replicas are spread across zones' }),
    h('datalist', { id: 'node-zones' }, cluster.zones.map((zone) => h('option', { value: zone }))),
    field('Weight', h('input', { id: 'node-weight', type: 'number', min: 1, max: MOST_WEIGHT, step: 1, value: first.weight, oninput: onweight }),
      { hint: 'A node with weight 2 gets twice as much data as a node with weight 1',
        fault: isWeight(typed.weight) ? null : `Enter a whole number from 1 to ${MOST_WEIGHT}.` }));
}

export function update(page: Page, id: number, live: Live): () => Child {
  const before = page.cluster.node(id);
  const typed: Typed = { address: '', zone: before?.zone ?? '', weight: before?.weight ?? 1 };
  const first = { ...typed };
  const plan = planner(page, live);
  let refusal: unknown = null;
  const wish = (): NodeChange => ({ kind: 'update', node: id, zone: typed.zone, weight: typed.weight });
  const isNew = (): boolean => isWeight(typed.weight) && (typed.zone !== (before?.zone ?? '') || typed.weight !== before?.weight);
  const run = (): void => void send(wish(), `Node ${id} updated`, live, (why) => { refusal = why; });
  const changed = (): void => {
    refusal = null;
    plan.ask(isNew() ? wish() : null);
  };
  return () => (before
    ? [placeFields(first, typed, page.cluster, changed), refusal ? inset('bad', explain(refusal)) : showAnswer(plan.answer()),
      acts(button('Cancel', { onclick: live.close }), button(`Change node ${id}`, { kind: 'primary', disabled: !isNew(), onclick: run }))]
    : [inset('bad', `There is no node ${id} in this cluster, or it has left.`), acts(button('Close', { onclick: live.close }))]);
}

/** On one machine the next port is free, as a rule. */
const nextLocal = (cluster: Cluster): string => (isLocal(cluster) ? `localhost:${Math.max(...cluster.nodes.map((node) => Number(portOf(node.address)))) + 1}` : '');

/** What the command needs beside itself. */
function obstacle(cluster: Cluster, address: string): Child {
  if (address && isLocal(cluster) && !isLoopback(address)) {
    return inset('warn', 'This cluster’s nodes use `localhost` addresses, so a node on another machine can’t reach them.');
  }

  const files = filesFor(cluster);
  return files && h('p', rich(files));
}

const joinedNote = (joined: readonly NodeBody[]): Child => (joined.length === 0
  ? h('div.inset', { role: 'status' }, icon('wait'), h('span', 'Waiting for a node to join…'))
  : joined.map(({ id, address }) => h('div.inset', { role: 'status' }, icon('ok'),
    h('span', h('a', { href: link('nodes', { node: id }) }, `Node ${id}`), ` has joined at ${address}.`))));

export function add(page: Page, live: Live): () => Child {
  const known = new Set(page.cluster.nodes.filter((node) => node.state !== 'joining').map((node) => node.id));
  const typed: Typed = { address: nextLocal(page.cluster), zone: '', weight: 1 };
  const first = { ...typed };
  const plan = planner(page, live);
  let refusal: unknown = null;
  const wish = (): NodeChange => ({ kind: 'add', ...typed });
  const isComplete = (): boolean => typed.address !== '' && isWeight(typed.weight);
  const changed = (): void => {
    refusal = null;
    plan.ask(isComplete() ? wish() : null);
  };
  const onaddress = (event: Event): void => {
    typed.address = (event.currentTarget as HTMLInputElement).value.trim();
    changed();
  };
  const run = async (): Promise<void> => {
    await send(wish(), `The node at ${typed.address} may join`, live, (why) => { refusal = why; });
  };
  changed();
  return () => {
    const joined = page.cluster.nodes.filter((node) => node.state === 'up' && !known.has(node.id));
    return [
      field('Address', h('input.mono', {
        id: 'node-address', value: first.address, placeholder: 'kv-3.internal:8000', autofocus: true,
        autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', oninput: onaddress,
      }), { hint: 'The HOST:PORT at which the other nodes can reach it' }),
      placeFields(first, typed, page.cluster, changed),
      h('p', 'Run this on the new machine. The node joins automatically and receives its share of the replicas.'),
      h('div', isWeight(typed.weight) && command(startOf(page.cluster, typed))),
      obstacle(page.cluster, typed.address),
      joinedNote(joined),
      refusal ? inset('bad', explain(refusal)) : showAnswer(plan.answer()),
      acts(button('Close', { onclick: live.close }),
        joined.length === 0 && button('Register it now', { disabled: !isComplete(), onclick: () => void run() })),
    ];
  };
}
