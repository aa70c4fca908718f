import { named, run, write } from '../api/commands.js';
import { sendJson } from '../api/http.js';
import { Problem } from '../api/problem.js';
import { explain } from '../parts/failures.js';
import { same } from './run.js';

export const most = 1;

export default {
  async 'a failed script is explained without its line'() {
    const key = named('errors/string');
    await write(key, ['SET', key.name, '1']);
    const shown = await run(key, [['EVAL', "return redis.call('HGET', KEYS[1], 'f')", '1', key.name]]).catch(explain);
    await write(key, ['DEL', key.name]);
    same(shown, 'Operation against a key holding the wrong kind of value (`WRONGTYPE`).', 'the message');
  },

  async 'an invalid value is explained without its position'() {
    const shown = await sendJson('PATCH', 'v1/cluster/nodes/0', { weight: 1.5 }).catch(explain);
    same(shown, 'The value for `weight` is not valid (`bad-request`).', 'the message');
  },

  async 'an error of etcd is explained without its number'() {
    const reply = Response.json({ code: 14, message: 'etcdserver: no leader' }, { status: 503 });
    same(explain(await Problem.of(reply)), 'No leader.', 'the message');
  },
};
