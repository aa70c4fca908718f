import { read } from '../screens/users/dialogs/limits.js';
import { rights } from '../screens/users/dialogs/rights.js';
import { userTable } from '../screens/users/table.js';
import { same } from './run.js';

export const most = 1;

const writer = {
  name: 'shop', enabled: true, role: 'writer', prefixes: [], rules: ['on', '~*', '+@read', '+@write'], secrets: [{ last_used: null }],
};
const cellsOf = (user) => [...userTable([user], { user: 'ops' }, () => []).querySelectorAll('td')].map((cell) => cell.textContent);

export default {
  'a limit is read as it was meant, or refused'() {
    same(['', '0', '1,500', '1.5 MiB', '10k'].map(read), [0, 0, 1500, 1572864, 10240], 'valid limits');
    same(['1,5 MiB', '0.4', '1.000', '0,500', '0.0001 k', '-1', 'many'].filter((text) => read(text) !== null), [], 'accepted limits');
  },

  'rules are shown only for a user without a role'() {
    same([writer, { ...writer, enabled: false }].map((user) => cellsOf(user)[1].startsWith('Writer')), [true, true], 'the role');
    same([writer, { ...writer, role: null }].map((user) => cellsOf(user).join().includes('+@read')), [false, true], 'the rules');
  },

  'a user who may log in without a secret is not called unused'() {
    const users = [writer, { ...writer, has_password: true }, { ...writer, rules: ['on', 'cert'] }];
    same(users.map((user) => cellsOf(user).at(-2)), ['never', 'unknown', 'unknown'], 'the last use');
  },

  'edited rules replace the selectors of a user'() {
    const start = { role: null, prefixes: null, rules: ['on', '-@all', '(~a* -@all +get)'] };
    const { rules } = rights({ start, name: () => 'shop', isNew: false, redraw: () => undefined }).change;
    same(rules.join(' '), 'resetkeys resetchannels nocommands clearselectors -@all (~a* -@all +get)', 'the change');
  },
};
