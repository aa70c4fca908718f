import type { Trouble } from '../../cluster/troubles.js';
import type { Verdict } from '../../cluster/verdict.js';
import { command, go } from '../../parts/buttons.js';
import { h } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { rich } from '../../view/text.js';

/** The state of the cluster in one sentence. */
export const speak = ({ level, word, text, more }: Verdict): HTMLElement => h('div.speak',
  h('span.hush', 'State of the cluster'), h('span', { class: level }, icon(level)), h('h1', { tabindex: -1, class: level === 'bad' && 'bad' }, `${word}: ${text}`), h('p', more));

/** What is wrong, what it means, what to do: always in this order. */
export const trouble = (one: Trouble): HTMLElement => h('section.panel.trouble', { class: one.level, key: one.key },
  h('h2', icon(one.level), one.title),
  h('dl',
    one.effect && [h('dt', 'Effect'), h('dd', rich(one.effect))],
    h('dt.do', 'What to do'), h('dd.do', rich(one.fix), one.command && h('div', command(one.command))),
    one.itself && [h('dt', 'Recovery'), h('dd', rich(one.itself))]),
  h('div.acts', one.acts.map(([text, href]) => go(text, href))));
