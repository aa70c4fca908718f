import { send } from '../screens/commands/resp.js';
import { readAccesses, riskOf } from '../screens/commands/risks.js';
import { same } from './run.js';

export const most = 1;

const lines = (text) => text.split(',').map((line) => line.trim());

const DESTRUCTIVE = lines(`
  EVAL s 0, EVALSHA s 0, fcall f 0, DEL a, UNLINK a, GETDEL a, DELEX a, DELIFEQ a v, HDEL a f, HGETDEL a FIELDS 1 f, SREM a m, ZREM a m,
  LREM a 0 e, LPOP a, SPOP a, ZPOPMIN a, LMPOP 1 a LEFT, LTRIM a 0 1, ZREMRANGEBYRANK a 0 1, XDEL a 1, XTRIM a MAXLEN 0,
  XADD a MAXLEN 1 * f v, XGROUP DESTROY a g, XGROUP DELCONSUMER a g c, RENAME a b, SUNIONSTORE a b, SINTERSTORE a b, SDIFFSTORE a b,
  ZUNIONSTORE a 1 b, ZINTERSTORE a 1 b, ZDIFFSTORE a 1 b, ZRANGESTORE a b 0 1, GEOSEARCHSTORE a b, BITOP NOT a b, SORT a store b,
  GEORADIUS a 0 0 1 m STOREDIST b, GEORADIUSBYMEMBER a m 1 m STORE b, COPY a b REPLACE, RESTORE a 0 v REPLACE, FUNCTION LOAD REPLACE c,
  EXPIRE a 0, PEXPIREAT a 5, HEXPIRE a 0 FIELDS 1 f, HPEXPIREAT a 5 FIELDS 1 f, GETEX a EXAT 5, SET a v PXAT 5, FUNCTION FLUSH, FLUSHDB,
  FT.DROPINDEX i DD, FT.DROP i, JSON.DEL a, JSON.FORGET a $.b, JSON.CLEAR a, JSON.ARRTRIM a $ 0 1, JSON.ARRPOP a`);

const ORDINARY = lines(`
  GET a, SET a v, SETEX a 5 v, MSET a v b v, HSET a f v, INCR a, XADD a * f v, EVAL_RO s 0, EVALSHA_RO s 0, FCALL_RO f 0, SCRIPT LOAD s,
  FUNCTION LOAD c, SORT a, SORT a BY w GET p, SORT_RO a, GEORADIUS a 0 0 1 m, COPY a b, RESTORE a 0 v, RENAMENX a b, SMOVE a b m,
  LMOVE a b LEFT LEFT, PFMERGE a b, XREAD STREAMS a 0, EXPIRE a 5, HEXPIRE a 5 FIELDS 1 f, GETEX a EXAT 99999999999, SELECT 1, NONSENSE,
  JSON.GET a, JSON.SET a $ 1`);

export default {
  async 'commands that delete, overwrite or run a script need a confirmation'() {
    const replies = await send('pipeline', [['COMMAND', 'INFO'], ['COMMAND', 'DOCS']]);
    const accesses = readAccesses(replies.value(), replies.value());
    const isRisky = (line) => riskOf(line.split(' '), accesses) !== null;
    same(DESTRUCTIVE.filter((line) => !isRisky(line)), [], 'destructive commands without a confirmation');
    same(ORDINARY.filter(isRisky), [], 'ordinary commands with a confirmation');
  },

  'without the command table, only SELECT needs no confirmation'() {
    const accesses = readAccesses('NOPERM', []);
    same([...DESTRUCTIVE, ...ORDINARY].filter((line) => riskOf(line.split(' '), accesses) === null), ['SELECT 1'], 'commands');
  },
};
