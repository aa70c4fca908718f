// Lua scripts that write an element only if it is still as the user saw it. WATCH would fail whenever any other element changes.
// A failed script keeps its earlier writes, so each script makes all its checks first, and adds before it removes.
import { NEIGHBOR_BYTES, type CollectionType } from './elements.js';

/** ARGV: the field, its value, and its deadline, which is empty if it needn't match. HPEXPIRETIME fails during an upgrade. */
const CHECK_FIELD = `
local key, field = KEYS[1], ARGV[1]
if redis.call('HGET', key, field) ~= ARGV[2] then return 'stale' end
local expiry = redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, field)
local deadline = string.format('%.0f', expiry[1] or -1)
if ARGV[3] ~= '' and ARGV[3] ~= deadline then return 'stale' end`;

/** ARGV: the member. */
const CHECK_MEMBER = `
local key, member = KEYS[1], ARGV[1]
if redis.call('SISMEMBER', key, member) == 0 then return 'stale' end`;

/** ARGV: the member and its score. */
const CHECK_SCORE = `
local key, member = KEYS[1], ARGV[1]
if redis.call('ZSCORE', key, member) ~= ARGV[2] then return 'stale' end`;

/**
 * ARGV: the element, its index, whether it is repeated, and its two neighbors, each empty or `=` and its first bytes.
 * Pushes and pops shift the indexes, so an element that has moved is found by its value and a neighbor. A repeated one is not followed.
 */
const FIND_IN_LIST = `
local key, element, at, isRepeated, before, after = KEYS[1], ARGV[1], tonumber(ARGV[2]), ARGV[3] == 'true', ARGV[4], ARGV[5]
local function holds(index, neighbor)
  local found = neighbor ~= '' and index >= 0 and redis.call('LINDEX', key, index)
  return found and '=' .. string.sub(found, 1, ${NEIGHBOR_BYTES}) == neighbor
end
local function fits(index)
  return holds(index - 1, before) or holds(index + 1, after) or before .. after == '' or redis.call('LLEN', key) == 1
end
local isInPlace = redis.call('LINDEX', key, at) == element
if isRepeated and not (isInPlace and fits(at)) then return 'stale' end
if not isInPlace then
  local places = {}
  for _, index in ipairs(redis.call('LPOS', key, element, 'COUNT', 100)) do
    if fits(index) then places[#places + 1] = index end
  end
  if #places ~= 1 then return 'stale' end
  at = places[1]
end`;

/** After the arguments of the check come the new name, the new value or score, and a field's TTL: `keep`, `none` or milliseconds. */
export const CHANGE: Readonly<Record<CollectionType, string>> = {
  hash: `${CHECK_FIELD}
local name, value, ttl = ARGV[4], ARGV[5], ARGV[6]
if tonumber(ttl) and expiry.err then return expiry end
if name ~= field and redis.call('HGET', key, name) then return 'taken' end
redis.call('HSET', key, name, value)
if tonumber(ttl) then redis.call('HPEXPIRE', key, ttl, 'FIELDS', 1, name) end
if ttl == 'keep' and deadline ~= '-1' then redis.call('HPEXPIREAT', key, deadline, 'FIELDS', 1, name) end
if name ~= field then redis.call('HDEL', key, field) end
return 'done'`,
  set: `${CHECK_MEMBER}
if ARGV[2] == member then return 'done' end
if redis.call('SADD', key, ARGV[2]) == 0 then return 'taken' end
redis.call('SREM', key, member)
return 'done'`,
  zset: `${CHECK_SCORE}
local name, score = ARGV[3], ARGV[4]
if name ~= member and redis.call('ZSCORE', key, name) then return 'taken' end
redis.call('ZADD', key, score, name)
if name ~= member then redis.call('ZREM', key, member) end
return 'done'`,
  list: `${FIND_IN_LIST}
redis.call('LSET', key, at, ARGV[6])
return 'done'`,
};

/** LREM removes by value, so an element with an equal one before it is first replaced by a unique marker, the last argument. */
export const REMOVE: Readonly<Record<Exclude<CollectionType, 'set'>, string>> = {
  hash: `${CHECK_FIELD}
redis.call('HDEL', key, field)
return 'done'`,
  zset: `${CHECK_SCORE}
redis.call('ZREM', key, member)
return 'done'`,
  list: `${FIND_IN_LIST}
if redis.call('LPOS', key, element) ~= at then
  element = ARGV[6]
  redis.call('LSET', key, at, element)
end
redis.call('LREM', key, 1, element)
return 'done'`,
};

/** ARGV: the field, its value, and its TTL in milliseconds. HPEXPIRETIME fails the script early where fields can't expire yet. */
export const ADD_EXPIRING_FIELD = `
redis.call('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, ARGV[1])
if redis.call('HSETNX', KEYS[1], ARGV[1], ARGV[2]) == 0 then return 0 end
redis.call('HPEXPIRE', KEYS[1], ARGV[3], 'FIELDS', 1, ARGV[1])
return 1`;

/** ARGV: the key's TTL, then the command that adds the first element, and its arguments after the key. */
export const CREATE = `
if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
local reply = redis.pcall(ARGV[2], KEYS[1], unpack(ARGV, 3))
if type(reply) == 'table' and reply.err then return reply end
if tonumber(ARGV[1]) then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
return 1`;

/** ARGV: the reply of JSON.GET that was seen, the new value, the path, and the formatting options of that reply. */
export const CHANGE_DOCUMENT = `
local current = redis.pcall('JSON.GET', KEYS[1], unpack(ARGV, 3))
if type(current) == 'table' then return current end
if (current or '') ~= ARGV[1] then return 'stale' end
local reply = redis.pcall('JSON.SET', KEYS[1], ARGV[3], ARGV[2])
if not reply then return redis.error_reply('ERR the parent of this path no longer exists') end
return reply.err and reply or 'done'`;
