// The dialog that changes the number of partitions, with a preview of the resize.
import type { ResizeBody } from '../../api/cluster.js';
import { change, type NodeChange } from '../../api/placement.js';
import { refresh } from '../../cluster/live.js';
import type { Page } from '../../frame/page.js';
import { button } from '../../parts/buttons.js';
import { acts, type Live } from '../../parts/dialogs.js';
import { attempt, explain, inset } from '../../parts/failures.js';
import { field, plainInput } from '../../parts/fields.js';
import { heavySlots, listSlots, resizeTitle } from '../../parts/resize.js';
import { toast } from '../../parts/toasts.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, plural, sentence } from '../../view/text.js';
import { good, warn } from './forecast.js';
import { planner } from './settings.js';

const MIB = 2 ** 20;
const LABEL = 'Change the partitions';

export function resize(page: Page, live: Live): () => Child {
  const { about } = page.cluster;
  const first = { partitions: about.auto_partitions ? 'auto' : String(about.resize?.to ?? about.partitions), mib: '' };
  const typed = { ...first };
  const plan = planner(page, live);
  // The preview must be the one of the request that the button sends.
  let outdated = plan.answer();
  const request = (): NodeChange | null => (/^(auto|\d+)$/.test(typed.partitions) && /^\d*$/.test(typed.mib)
    ? {
      kind: 'layout',
      layout: {
        partitions: typed.partitions === 'auto' ? 'auto' : Number(typed.partitions),
        ...(typed.mib !== '' && { max_slot_bytes: Number(typed.mib) * MIB }),
      },
    }
    : null);
  const edit = (name: keyof typeof typed) => (text: string): void => {
    typed[name] = text.trim();
    outdated = plan.answer();
    plan.ask(request());
  };
  const run = async (wanted: NodeChange): Promise<void> => {
    live.close();
    if (await attempt(LABEL, () => change(wanted))) toast(`The number of partitions was set to ${typed.partitions}`);
    await refresh();
  };
  plan.ask(request());

  return () => {
    const wanted = request();
    const answer = plan.answer() === outdated ? null : plan.answer();
    const preview = answer && 'plan' in answer ? answer.plan.resize : undefined;
    const isAllowed = wanted !== null && preview !== undefined && !preview.refusal;
    return [
      h('div.two',
        field('Partitions', plainInput('resize-partitions', first.partitions, edit('partitions')),
          { hint: 'A number from 1 to 1024, which stays pinned, or auto, which follows the number of nodes' }),
        field('Largest slot to move, in MiB', plainInput('resize-slot', first.mib, edit('mib')),
          { hint: 'Empty for the default. The keys of a slot are unavailable while it moves' })),
      answer && 'refusal' in answer ? inset('bad', explain(answer.refusal)) : preview && describe(preview),
      acts(button('Cancel', { onclick: live.close }),
        button(LABEL, { kind: 'primary', disabled: !isAllowed, onclick: () => void (wanted && run(wanted)) })),
    ];
  };
}

function describe(plan: ResizeBody): Child {
  if (plan.refusal) return inset('bad', sentence(plan.refusal));
  const heavy = heavySlots(plan);
  if (plan.slots_left === 0 && heavy) return [h('p', h('b', 'No slot will move.')), h('ul.fine', warn(heavy))];
  if (plan.slots_left === 0) return h('p', h('b', `The cluster already has ${plural(plan.to, 'partition')}.`));
  return [
    h('p', h('b', `Resize ${resizeTitle(plan)}: ${plural(plan.slots_left, 'slot')} with about ${bytes(plan.bytes_left)} will move.`)),
    h('ul.fine',
      good('Clients can keep reading and writing. You can pause the resize at any time.'),
      plan.accepted_slots.length > 0
        && warn(`These large slots will move, with a pause for their keys: ${listSlots(plan.accepted_slots)}.`),
      heavy ? warn(heavy) : good(`No slot that has to move exceeds ${bytes(plan.max_slot_bytes)}.`),
      warn('Update applications that use the .NET client of 0.4.0 first: their listings and watches fail once a resize starts.')),
  ];
}
