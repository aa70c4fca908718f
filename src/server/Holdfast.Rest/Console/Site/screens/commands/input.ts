// The input line, with its inline hint and its list of suggestions (an ARIA combobox).
import type { Page } from '../../frame/page.js';
import { may } from '../../frame/rights.js';
import { button } from '../../parts/buttons.js';
import { AS_TYPED } from '../../parts/fields.js';
import { h, type Child } from '../../view/elements.js';
import { confirmPaste } from './confirm.js';
import type { CommandSession } from './session.js';
import { placeOf, suggestKeys, type Suggestion } from './suggestions.js';
import { commandOf, hintOf, usage } from './syntax.js';
import { split } from './words.js';

const KEY_DELAY_MS = 120;
/** Longer lines get no hints or suggestions, so typing stays quick. */
const MAX_ASSISTED = 5000;

export class CommandInput {
  private text = '';
  private suggestions: readonly Suggestion[] = [];
  private start = 0;
  private chosen = -1;
  private lookup = new AbortController();

  constructor(private readonly page: Page, private readonly session: CommandSession) {}

  private get box(): HTMLInputElement { return document.getElementById('command') as HTMLInputElement; }

  render(): Child {
    const { words } = split(this.text.slice(0, MAX_ASSISTED));
    const typed = words.map((word) => word.bytes);
    const command = commandOf(this.session.commands, typed);
    const hint = command && this.text.length < MAX_ASSISTED ? hintOf(command, typed) : '';
    const isOpen = this.suggestions.length > 0;
    return h('form.entry', { key: 'entry', onsubmit: (event: Event) => this.submit(event) },
      h('span.mono.dim', { 'aria-hidden': 'true' }, this.session.prompt),
      h('div.line',
        h('input.mono', {
          ...AS_TYPED,
          id: 'command',
          role: 'combobox',
          'aria-label': 'Command',
          'aria-autocomplete': 'list',
          'aria-controls': 'command-options',
          'aria-describedby': 'command-about',
          'aria-expanded': String(isOpen),
          'aria-activedescendant': this.chosen >= 0 && `command-option-${this.chosen}`,
          oninput: () => this.suggest(),
          onkeydown: (event: KeyboardEvent) => this.press(event),
          onpaste: (event: ClipboardEvent) => void this.paste(event),
          onclick: () => this.close(),
          onblur: () => this.close(),
        }),
        h('div.ghost', { 'aria-hidden': 'true' }, h('span', this.text.slice(0, MAX_ASSISTED)), this.text.endsWith(' ') ? hint : ` ${hint}`),
        h('ul', { id: 'command-options', role: 'listbox', 'aria-label': 'Suggestions', hidden: !isOpen, tabindex: -1 },
          this.suggestions.map((one, at) => this.option(one, at)))),
      button('Run', { kind: 'primary', type: 'submit' }),
      h('p.about', { id: 'command-about' }, command
        ? [h('code', usage(command)), ' ', command.summary]
        : [h('kbd', 'Tab'), ' completes, ', h('kbd', '↑'), ' recalls, ', h('kbd', 'Ctrl'), ' ', h('kbd', 'Space'), ' suggests']));
  }

  fill(text: string, cursor = text.length): void {
    this.box.value = text;
    this.box.setSelectionRange(cursor, cursor);
    this.box.focus();
    this.text = text;
    this.close();
  }

  /** Closes the suggestions, and returns whether they were open. */
  close(): boolean {
    const wasOpen = this.suggestions.length > 0;
    this.lookup.abort();
    this.suggestions = [];
    this.chosen = -1;
    // A blur can happen in the middle of a redraw.
    queueMicrotask(() => this.page.redraw());
    return wasOpen;
  }

  private option(suggestion: Suggestion, at: number): Child {
    const onmousedown = (event: Event): void => {
      event.preventDefault();
      this.accept(suggestion);
    };
    return h('li', { id: `command-option-${at}`, role: 'option', 'aria-selected': String(at === this.chosen), onmousedown },
      h('code.clip', suggestion.text), h('span.clip.dim', suggestion.about));
  }

  private suggest(isRequested = false): void {
    this.text = this.box.value;
    this.close();
    if (this.text.length >= MAX_ASSISTED || (this.text.trim() === '' && !isRequested)) return;
    const place = placeOf(this.session.commands, this.text.slice(0, this.box.selectionStart ?? undefined));
    this.start = place.start;
    this.suggestions = place.words;
    if (!place.takesKey || !may(this.page.session, 'read')) return;
    this.lookup = new AbortController();
    const signal = AbortSignal.any([this.lookup.signal, this.page.end]);
    setTimeout(async () => {
      // Completion is optional, so a failed listing just offers no keys.
      const keys = signal.aborted ? [] : await suggestKeys(this.session.database, place.typed, signal).catch(() => []);
      if (signal.aborted) return;
      this.suggestions = [...place.words, ...keys];
      this.page.redraw();
    }, KEY_DELAY_MS);
  }

  private accept({ text, isPartial }: Suggestion): void {
    const word = isPartial ? text.replace(/"$/, '') : `${text} `;
    const before = this.text.slice(0, this.start) + word;
    this.fill(before + this.text.slice(this.box.selectionStart ?? this.text.length).trimStart(), before.length);
    this.suggest();
  }

  private press(event: KeyboardEvent): void {
    if (event.isComposing) return;
    const chosen = this.suggestions[this.chosen];
    const completion = chosen ?? this.suggestions[0];
    if (event.key === 'ArrowUp' || event.key === 'ArrowDown') this.move(event.key === 'ArrowUp' ? -1 : 1);
    else if (event.key === 'Tab' && !event.shiftKey && completion) this.accept(completion);
    else if (event.key === 'Enter' && chosen) this.accept(chosen);
    else if (event.key === ' ' && event.ctrlKey) this.suggest(true);
    else {
      if (['ArrowLeft', 'ArrowRight', 'Home', 'End'].includes(event.key)) this.close();
      return;
    }

    event.preventDefault();
  }

  private move(by: -1 | 1): void {
    const count = this.suggestions.length;
    if (count === 0) {
      this.fill(this.session.history.move(by, this.text));
      return;
    }

    this.chosen = (Math.max(this.chosen, by < 0 ? 0 : -1) + by + count) % count;
    this.page.redraw();
    document.getElementById(`command-option-${this.chosen}`)?.scrollIntoView({ block: 'nearest' });
  }

  private submit(event: Event): void {
    event.preventDefault();
    if (split(this.text).words.length > 0) this.session.run([this.text]);
    this.fill('');
  }

  /** The browser would join pasted lines into one command. */
  private async paste(event: ClipboardEvent): Promise<void> {
    const pasted = event.clipboardData?.getData('text') ?? '';
    if (!/[\r\n]/.test(pasted.trim())) return;
    event.preventDefault();
    const whole = this.text.slice(0, this.box.selectionStart ?? 0) + pasted + this.text.slice(this.box.selectionEnd ?? 0);
    const lines = whole.split(/[\r\n]+/).filter((line) => !/^\s*(#|$)/.test(line));
    if (!await confirmPaste(lines.map((line) => split(line).words.map((word) => word.bytes)))) return;
    this.session.run(lines);
    this.fill('');
  }
}
