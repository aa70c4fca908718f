// The command line: runs Redis commands as the user of the session.
import { DATABASE_COUNT } from '../../api/databases.js';
import type { Page, Screen } from '../../frame/page.js';
import { button } from '../../parts/buttons.js';
import { inset } from '../../parts/failures.js';
import { blank, head } from '../../parts/panels.js';
import { save } from '../../parts/saving.js';
import { h, type Child } from '../../view/elements.js';
import { bytes, plural, rich } from '../../view/text.js';
import { CommandInput } from './input.js';
import type { Reply } from './reply.js';
import { CommandSession, type Entry, type Outcome } from './session.js';

const EXAMPLES = ['SCAN 0 COUNT 20', 'INFO keyspace', 'HELP SET'];

/** The output and an open transaction remain while other screens are visited. */
let kept: CommandSession | null = null;

export function commands(page: Page): Screen {
  const owner = `${page.session.user} ${page.cluster.about.id}`;
  const session = kept?.owner === owner ? kept : new CommandSession(owner);
  const input = new CommandInput(page, session);
  kept = session;
  session.changed = () => {
    page.redraw();
    showLatest();
  };
  if (session.commands.size === 0) void session.loadSyntax();
  queueMicrotask(() => {
    showLatest();
    document.getElementById('command')?.focus();
  });

  function tools(): Child {
    const onchange = (event: Event): void => {
      const box = event.target as HTMLSelectElement;
      session.run([`SELECT ${box.value}`]);
      // The box changes once the server has accepted the database.
      box.value = String(session.database);
    };
    const clear = (): void => {
      session.clear();
      page.redraw();
    };
    return h('header', { key: 'tools' },
      h('label.row', 'Database', h('select', { value: session.database, disabled: session.queued !== null, onchange },
        Array.from({ length: DATABASE_COUNT }, (_, at) => h('option', String(at))))),
      session.queued && h('p', rich(`${plural(session.queued.length, 'command')} queued. End with \`EXEC\` or \`DISCARD\`.`)),
      h('span.push', button('Clear', { kind: 'quiet small', disabled: session.entries.length === 0, onclick: clear })));
  }

  function replyOf(reply: Reply): Child {
    const more = (): void => {
      reply.more();
      page.redraw();
    };
    return [
      h('div', { class: reply.isError && 'bad' }, reply.pages.map((text) => h('pre', text))),
      (reply.hasMore || reply.isCut) && h('div.row',
        h('span.dim', `The whole reply has ${reply.count === null ? '' : `${plural(reply.count, 'element')} and `}`
          + `${bytes(reply.content.length)}.`),
        reply.hasMore && button('Show more', { kind: 'small', onclick: more }),
        button('Download', { kind: 'small', mark: 'load', onclick: () => save(reply.raw(), 'reply.txt') })),
    ];
  }

  const outcomeOf = ({ reply, text, failure, advice }: Outcome): Child => [
    reply && replyOf(reply), failure && h('p.bad', rich(failure)), text && h('pre', text), advice && h('p.dim', rich(advice)),
  ];

  const entryOf = ({ id, prompt, line, outcome }: Entry): Child => h('article', { key: id },
    h('pre.typed', h('span.dim', `${prompt} `), line), outcome ? outcomeOf(outcome) : h('p.dim.running', 'Running…'));

  const empty = (): Child => blank('commands', 'Run any Redis command',
    'The syntax and quoting are those of `redis-cli`. Try one of these:',
    EXAMPLES.map((text) => button(h('code', text), { onclick: () => input.fill(text) })));

  return {
    render: () => h('div.page.commands',
      head('Command line',
        `Commands run with the permissions of the user ${page.session.user}. Destructive ones ask for confirmation.`),
      h('section.panel', tools(),
        session.syntaxFailure !== null && h('div.in.row', { key: 'syntax' },
          inset('warn', `Completion and hints are off, because \`COMMAND DOCS\` failed: ${session.syntaxFailure}`),
          button('Try again', { onclick: () => void session.loadSyntax() })),
        h('div.output', { key: 'output', role: 'log', 'aria-label': 'Output', tabindex: 0 },
          session.entries.length > 0 ? session.entries.map(entryOf) : empty()),
        input.render())),
    escape: () => input.close(),
  };
}

/** Scrolls to the start of the latest command, which for a short reply is the end of the output. */
function showLatest(): void {
  const output = document.querySelector('.commands .output');
  const latest = output?.querySelector<HTMLElement>('article:last-child');
  if (output && latest) output.scrollTop = latest.offsetTop;
}
