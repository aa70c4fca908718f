// The dialog that changes the number of replicas, with a preview of the moves.
import { change, type NodeChange } from '../../api/placement.js';
import { refresh } from '../../cluster/live.js';
import type { Page } from '../../frame/page.js';
import { button } from '../../parts/buttons.js';
import { acts, typed, type Live } from '../../parts/dialogs.js';
import { attempt, inset } from '../../parts/failures.js';
import { field } from '../../parts/fields.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { redundancy } from './forecast.js';
import type { Answer } from './plan.js';
import { planner, showAnswer } from './settings.js';

const MAX_REPLICAS = 99;
const LABEL = 'Change the replicas';

export function replicaCount(page: Page, live: Live): () => Child {
  const before = page.cluster.about.wanted_replicas;
  let wanted = before;
  const plan = planner(page, live);
  const request = (): NodeChange => ({ kind: 'layout', layout: { replicas: wanted } });
  const isChanged = (): boolean => wanted !== before;
  const onreplicas = (event: Event): void => {
    wanted = Number((event.currentTarget as HTMLInputElement).value);
    plan.ask(isChanged() ? request() : null);
  };
  const run = async (): Promise<void> => {
    live.close();
    if (await attempt(LABEL, () => change(request()))) toast('The number of replicas is changing');
    await refresh();
  };

  return () => {
    const answer = plan.answer();
    const hasPlan = isChanged() && answer !== null && 'plan' in answer;
    const input = h('input', {
      id: 'layout-replicas', type: 'number', min: 1, max: MAX_REPLICAS, step: 2, value: before, oninput: onreplicas,
    });
    return [
      field('Replicas', input, { hint: 'An odd number. Each partition has a replica on every node, up to this number' }),
      effect(answer, wanted), showAnswer(answer),
      // Dropping replicas gives up safety, so it is confirmed by typing.
      hasPlan && wanted < page.cluster.about.replicas
        ? typed('fewer replicas', LABEL, () => void run(), live.close)
        : acts(button('Cancel', { onclick: live.close }),
          button(LABEL, { kind: 'primary', disabled: !hasPlan, onclick: () => void run() })),
    ];
  };
}

function effect(answer: Answer, wanted: number): Child {
  if (!answer || 'refusal' in answer || answer.plan.replicas === undefined) return null;
  const { replicas } = answer.plan;
  const text = redundancy(replicas) + (replicas < wanted ? ` The number rises to ${wanted} as nodes are added.` : '');
  return replicas < answer.cluster.about.replicas ? inset('warn', text) : h('p', text);
}
