import { named, nameIn, run } from '../api/commands.js';
import { COMMANDS_FOR, commandsToCreate, FIELD_EXPIRY_COMMANDS } from '../api/edits.js';
import { allowsCommand, CATEGORIES, matchesGlob } from '../screens/keys/rules.js';
import { same } from './run.js';

export const most = 20;

const ACL_CATEGORIES = 6;

export default {
  async 'a command has the categories that the node reports'() {
    const [infos] = await run(named(''), [['COMMAND', 'INFO', ...CATEGORIES.keys()]]);
    for (const info of infos) {
      const command = nameIn(info[0]);
      same(CATEGORIES.get(command).map((category) => `@${category}`).sort(), info[ACL_CATEGORIES].map(nameIn).sort(), command);
    }

    const used = [...Object.values(COMMANDS_FOR).flatMap(Object.values).flat(), ...FIELD_EXPIRY_COMMANDS, ...commandsToCreate('stream')];
    same(used.filter((command) => !CATEGORIES.has(command)), [], 'the commands without categories');
  },

  'the last rule that covers a command decides'() {
    const allowed = (rules) => ['hset', 'hget', 'eval'].filter((command) => allowsCommand(rules.split(' '), command)).join(' ');
    const users = ['on ~hset', '+@all -@write', '-@all +@hash -hget', '+@write -@fast +eval'];
    same(users.map(allowed), ['', 'hget eval', 'hset', 'eval'], 'rules');
  },

  async 'a pattern matches the names that the node matches'(random) {
    const names = [...new Set(Array.from({ length: 60 }, () => random.text(4, [...'abc*]-'])))];
    const parts = ['a', 'b', '*', '?', '\\*', '[ab]', '[^a]', '[a-c]', '[c-a]', '[\\]]'];
    const patterns = Array.from({ length: 20 }, () => random.one(parts) + random.text(3, parts));
    const scans = patterns.map((pattern) => ['SSCAN', 'rules/names', '0', 'MATCH', pattern]);
    const replies = await run(named(''), [['SADD', 'rules/names', ...names], ...scans, ['DEL', 'rules/names']]);
    for (const [at, pattern] of patterns.entries()) {
      same(names.filter((name) => matchesGlob(pattern, name)).sort(), replies[at + 1][1].map(nameIn).sort(), pattern);
    }
  },
};
