// Evaluates a user's rules as the nodes do (docs/operations/security.md).

/** The ACL categories of the commands that this screen writes with. */
export const CATEGORIES: ReadonlyMap<string, readonly string[]> = new Map(Object.entries({
  'hash read fast': 'hget hpexpiretime',
  'hash write fast': 'hset hsetnx hdel hpexpire hpexpireat',
  'list read fast': 'llen',
  'list read slow': 'lindex lpos',
  'list write fast': 'lpush rpush',
  'list write slow': 'lset lrem',
  'set read fast': 'sismember',
  'set write fast': 'sadd srem',
  'sortedset read fast': 'zscore',
  'sortedset write fast': 'zadd zrem',
  'stream write fast': 'xadd xack xdel',
  'stream write slow': 'xtrim',
  'json read slow': 'json.get',
  'json write slow': 'json.set',
  'keyspace read fast': 'exists',
  'keyspace write fast': 'pexpire persist renamenx',
  'scripting slow': 'eval',
  'connection fast': 'select',
}).flatMap(([categories, commands]) => commands.split(' ').map((command) => [command, categories.split(' ')] as const)));

/** The last rule that covers a command decides. */
export function allowsCommand(rules: readonly string[], command: string): boolean {
  const subjects = [command, '@all', ...(CATEGORIES.get(command) ?? []).map((category) => `@${category}`)];
  return rules.findLast((rule) => /^[+-]/.test(rule) && subjects.includes(rule.slice(1)))?.startsWith('+') ?? false;
}

/** Matches a Redis glob pattern. Both arguments have one character per byte. */
export function matchesGlob(pattern: string, name: string): boolean {
  const parts = pattern.match(/\[(?:\\.|[^\]])*\]?|\\.|./gs) ?? [];
  let [part, at, star, retry] = [0, 0, -1, 0];
  while (at < name.length) {
    if (parts[part] === '*') [star, retry] = [part++, at];
    else if (matchesByte(parts[part] ?? '', name.charAt(at))) [part, at] = [part + 1, at + 1];
    else if (star >= 0) [part, at] = [star + 1, ++retry];
    else return false;
  }

  return parts.slice(part).every((rest) => rest === '*');
}

function matchesByte(part: string, byte: string): boolean {
  if (!part.startsWith('[')) return part === '?' || part.at(-1) === byte;
  const isNegated = part.startsWith('[^');
  const items = part.slice(isNegated ? 2 : 1).match(/\\.|[^\]]-.|[^\]]/gs) ?? [];
  return isNegated !== items.some((item) => {
    const [low = '', high = ''] = [item.length === 3 ? item.charAt(0) : item.slice(-1), item.slice(-1)].sort();
    return low <= byte && byte <= high;
  });
}
