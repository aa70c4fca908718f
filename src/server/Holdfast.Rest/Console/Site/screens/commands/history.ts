// The lines entered before. They outlive a reload but not the tab, because values may be secrets.
const PLACE = 'holdfast.commands';
const MAX_LINES = 200;
const MAX_LINE_LENGTH = 10_000;

export class History {
  private readonly lines: string[];
  private position: number;
  private draft = '';

  /** Another user who logs in to the same tab starts with an empty history. */
  constructor(private readonly owner: string) {
    this.lines = read(owner);
    this.position = this.lines.length;
  }

  add(line: string): void {
    if (line !== this.lines.at(-1) && line.length <= MAX_LINE_LENGTH) this.lines.push(line);
    this.lines.splice(0, this.lines.length - MAX_LINES);
    try {
      sessionStorage.setItem(PLACE, JSON.stringify({ owner: this.owner, lines: this.lines }));
    } catch {
      // Without storage, the history lasts until the page is reloaded.
    }
  }

  rewind(): void {
    this.position = this.lines.length;
  }

  /** The older or newer line. After the newest comes the text that was being typed. */
  move(by: -1 | 1, current: string): string {
    if (this.position >= this.lines.length) this.draft = current;
    this.position = Math.max(0, Math.min(this.lines.length, this.position + by));
    return this.lines[this.position] ?? this.draft;
  }
}

function read(owner: string): string[] {
  try {
    const kept = JSON.parse(sessionStorage.getItem(PLACE) ?? 'null') as { owner: string; lines: string[] } | null;
    return kept?.owner === owner ? kept.lines : [];
  } catch {
    return [];
  }
}
