// What a user may do: a role on some keys, or rules of its own. The cluster says which rules that makes.
import { Problem } from '../../../api/problem.js';
import { rehearse, type Role, type User, type UserChange } from '../../../api/users.js';
import { field, plainInput } from '../../../parts/fields.js';
import { h, type Child } from '../../../view/elements.js';
import { rich } from '../../../view/text.js';

const TYPING_MS = 250;
const OWN = 'own';
export const ROLES: Readonly<Record<Role, readonly [name: string, meaning: string]>> = {
  reader: ['Reader', 'reads and watches'],
  writer: ['Writer', 'reads, writes, deletes'],
  admin: ['Admin', 'also manages nodes and users'],
  standby: ['Standby', 'copies everything to a second site'],
};
const CHOICES: readonly (readonly [string, string])[] = [
  ...Object.entries(ROLES).map(([role, words]) => [role, words.join(': ')] as const),
  [OWN, 'Custom ACL rules'],
];
/** These are said elsewhere: whether the user is on, and how it logs in. */
const STATES = ['on', 'off', 'nopass', 'cert'];
/** Takes the rules that others are to replace. */
const CLEAN = ['resetkeys', 'resetchannels', 'nocommands', 'clearselectors'];

const words = (text: string): readonly string[] => text.split(/\s+/).filter(Boolean);
export const rightsOf = (user: User): readonly string[] => user.rules.filter((rule) => !STATES.includes(rule));

export interface Rights {
  /** What the fields ask for. */
  readonly change: UserChange;
  /** Why the prefixes were probably not meant literally; null if they were. */
  readonly mistake: string | null;
  /** The user as it would be; null while that is not known, or can't be. */
  readonly preview: User | null;
  /** Asks the cluster for the preview, after a pause in typing. */
  look(): void;
  /** The same at once. */
  settle(): Promise<void>;
  render(): Child;
}

export interface RightsOptions {
  readonly start: Pick<User, 'role' | 'prefixes' | 'rules'>;
  readonly name: () => string;
  /** Whether there is no such user yet. */
  readonly isNew: boolean;
  readonly redraw: () => void;
}

export function rights({ start, name, isNew, redraw }: RightsOptions): Rights {
  let role: Role | typeof OWN = start.role ?? OWN;
  let prefixes = start.prefixes?.join(' ') ?? '';
  let own = start.rules.filter((rule) => !STATES.includes(rule)).join(' ');
  let preview: User | null = null;
  let fault: string | null = null;
  let typing = 0;
  let asked = new AbortController();

  const change = (): UserChange => (role === OWN ? { rules: [...CLEAN, ...words(own)] } : { role, prefixes: words(prefixes) });
  const mistake = (): string | null => (role !== OWN && words(prefixes).some((one) => /[*,]/.test(one) && !start.prefixes?.includes(one))
    ? 'Write prefixes without * and commas, such as shop/ stock/. To match those characters, use custom ACL rules.'
    : null);
  const ask = async (signal: AbortSignal): Promise<void> => {
    const [user, failure] = await rehearse(name(), change(), isNew, signal).then((made) => [made, null] as const, (thrown: unknown) => [null, thrown] as const);
    if (signal.aborted) return;
    preview = mistake() === null ? user : null;
    fault = mistake() ?? (failure instanceof Problem ? failure.detail : failure instanceof Error ? failure.message : null);
    redraw();
  };
  const settle = (): Promise<void> => {
    clearTimeout(typing);
    asked.abort();
    asked = new AbortController();
    return ask(asked.signal);
  };
  const look = (): void => {
    clearTimeout(typing);
    typing = setTimeout(() => void settle(), TYPING_MS);
  };
  const choose = (next: string): void => {
    // Whoever wants other rules than a role has begins with those of the role.
    if (next === OWN && preview) own = rightsOf(preview).join(' ');
    role = next as typeof role;
    look();
    redraw();
  };

  const ofRole = (): Child => [
    h('div.two', select(), field('Only keys with prefix',
      plainInput('user-prefixes', prefixes, (text) => { prefixes = text; look(); }, { placeholder: 'all keys' }),
      { fault, hint: 'Separate multiple prefixes with spaces' })),
    h('p', 'Rules: ', h('code', preview ? rightsOf(preview).join(' ') : '…')),
  ];
  const ofItsOwn = (): Child => [
    select(),
    field('Rules', h('textarea.mono', { id: 'user-rules', rows: 4, value: own, autocapitalize: 'none', spellcheck: 'false', oninput: type }),
      { fault, hint: rich('Redis ACL syntax: `~shop/*` for keys, `&news*` for channels, `+@read` or `-del` for commands. '
        + 'The last rule that matches a command applies.') }),
  ];
  const type = (event: Event): void => {
    own = (event.target as HTMLTextAreaElement).value;
    look();
  };
  const select = (): HTMLElement => field('Role', h('select', { id: 'user-role', value: role, onchange: (event: Event) => choose((event.target as HTMLSelectElement).value) },
    CHOICES.map(([id, text]) => h('option', { value: id }, text))));

  return {
    get change() { return change(); },
    get mistake() { return mistake(); },
    get preview() { return preview; },
    look,
    settle,
    render: () => (role === OWN ? ofItsOwn() : ofRole()),
  };
}
