namespace Holdfast.Oracle.Workload;

/// <summary>
/// Three keys of one data type, and templates of the commands on them. <see cref="CommandGenerator"/> explains the placeholders.
/// No reply depends on the time or on chance, so there is no SPOP, and all expiry times are far in the future.
/// </summary>
/// <param name="Letter">Starts the names of the keys.</param>
/// <param name="Create">Gives a key its first value.</param>
/// <param name="Templates">The commands.</param>
internal sealed record KeyFamily(char Letter, string Create, string[] Templates)
{
    private static readonly string[] AnyType =
    [
        "DEL $1", "DEL|UNLINK $1 $2", "EXISTS|TOUCH $1 $2 $3", "TYPE $1", "RENAME|RENAMENX|COPY $1 $2", "COPY $1 $2 REPLACE",
        "EXPIREAT $1 $time", "EXPIREAT $1 $time NX|GT|LT", "PERSIST|PEXPIRETIME $1",
    ];

    public static KeyFamily PlainStrings { get; } = new('s', "SET $1 $value",
    [
        "MSET $1 $value $2 $value $3 $value", "MSET $1 $value $2 $value", "MGET $1 $2 $3", "MGET $1 $2", "EXISTS $1 $2 $3",
        "DEL|UNLINK $1 $2 $3", "SET $1 $value", "GET $1",
    ]);

    public static KeyFamily Strings { get; } = new('s', "SET $1 $value",
    [
        .. AnyType, .. PlainStrings.Templates, "SET $1 $member", "SET $1 $value NX|XX|GET|KEEPTTL", "SET $1 $value EXAT $time",
        "SETNX|GETSET|APPEND $1 $value", "GETDEL|STRLEN|INCR|BITCOUNT $1", "INCRBY|DECRBY $1 $count", "INCRBYFLOAT $1 $score",
        "GETEX $1 PERSIST", "GETRANGE $1 $index $index", "SETRANGE $1 $count $member", "SETBIT $1 $count 0|1",
        "BITFIELD $1 INCRBY u8 0 $count", "BITOP AND|OR|XOR $1 $2 $3", "MSETNX $1 $value $2 $value",
    ]);

    public static KeyFamily Lists { get; } = new('l', "RPUSH $1 $many",
    [
        .. AnyType, "LPUSH|RPUSH $1 $value", "LPUSH|RPUSH $1 $member $value", "RPUSH $1 $member", "LPUSHX|RPUSHX $1 $value",
        "LPOP|RPOP|LLEN $1", "LPOP|RPOP $1 $count", "LRANGE $1 0 -1", "LINDEX $1 $index", "LSET $1 $index $value", "LPOS $1 $member",
        "LREM $1 $index $member", "LINSERT $1 BEFORE|AFTER $member $value", "LTRIM $1 $index -1", "LMOVE $1 $2 LEFT|RIGHT LEFT|RIGHT",
        "RPOPLPUSH $1 $2", "LMPOP 2 $1 $2 LEFT|RIGHT COUNT $count", "SORT_RO $1 ALPHA LIMIT 0 5", "SORT $1 ALPHA DESC STORE $2",
        "SORT_RO $1 BY nosort GET # GET $pattern", "SORT $1 ALPHA GET $pattern STORE $2", "BLPOP|BRPOP $1 $timeout",
        "BLPOP|BRPOP $1 $2 $3 $timeout", "BLMOVE $1 $2 LEFT|RIGHT LEFT|RIGHT $timeout", "BLMPOP $timeout 2 $1 $2 LEFT COUNT $count",
    ]);

    public static KeyFamily Hashes { get; } = new('h', "HSET $1 $fields",
    [
        .. AnyType, "HSET|HSETNX $1 $member $value", "HSET $1 $member $count $member $value", "HGET|HDEL|HEXISTS $1 $member",
        "HMGET|HDEL $1 $member $member", "HGETALL $1", "HKEYS|HLEN $1", "HINCRBY $1 $member $count", "HINCRBYFLOAT $1 $member $score",
    ]);

    public static KeyFamily Sets { get; } = new('t', "SADD $1 $many",
    [
        .. AnyType, "SADD $1 $member $member", "SADD $1 $value", "SADD|SREM|SISMEMBER $1 $member", "SMISMEMBER $1 $member $member",
        "SMEMBERS|SCARD $1", "SMOVE $1 $2 $member", "SINTER|SUNION|SDIFF $1 $2", "SINTER|SUNION|SDIFF $1 $2 $3", "SINTERCARD 2 $1 $2",
        "SINTERSTORE|SUNIONSTORE|SDIFFSTORE $1 $2 $3", "SINTERSTORE|SUNIONSTORE|SDIFFSTORE $1 $1 $2", "SORT_RO $1 ALPHA",
    ]);

    public static KeyFamily SortedSets { get; } = new('z', "ZADD $1 $scores",
    [
        .. AnyType, "ZADD $1 $score $member $score $value", "ZADD $1 $score $member", "ZADD $1 NX|XX|GT|CH|INCR $score $member",
        "ZINCRBY $1 $score $member", "ZREM|ZSCORE|ZRANK $1 $member", "ZMSCORE $1 $member $member", "ZRANGE $1 0 -1 WITHSCORES",
        "ZRANGE $1 $score +inf BYSCORE LIMIT 0 3", "ZCOUNT|ZREMRANGEBYSCORE $1 $score $score", "ZPOPMIN|ZPOPMAX|ZCARD $1",
        "ZMPOP 2 $1 $2 MIN|MAX COUNT $count", "ZINTER|ZUNION|ZDIFF 2 $1 $2 WITHSCORES", "ZINTERCARD 2 $1 $2",
        "ZINTER|ZUNION 3 $1 $2 $3 WITHSCORES",
        "ZINTERSTORE|ZUNIONSTORE|ZDIFFSTORE $1 2 $2 $3", "ZINTERSTORE|ZUNIONSTORE $1 2 $1 $2 WEIGHTS $count 0.1 AGGREGATE SUM|MIN|MAX",
        "ZRANGESTORE $1 $2 0 $index", "BZPOPMIN|BZPOPMAX $1 $2 $timeout", "BZMPOP $timeout 2 $1 $2 MIN|MAX",
    ]);

    public static KeyFamily Streams { get; } = new('x', "XADD $1 1-* f $value",
    [
        .. AnyType, "XADD $1 1-* f $value", "XADD $1 MAXLEN $count 1-* $member $value", "XADD $1 NOMKSTREAM 1-* f $value", "XLEN $1",
        "XRANGE $1 - +", "XREVRANGE $1 + - COUNT $count", "XDEL $1 1-0|1-1|1-2", "XTRIM $1 MAXLEN $count", "XGROUP CREATE $1 g 0 MKSTREAM",
        "XREADGROUP GROUP g $member COUNT $count STREAMS $1 >", "XACK $1 g 1-0|1-1|1-2", "XPENDING $1 g",
        "XREAD STREAMS $1 $2 0 0", "XREAD COUNT $count STREAMS $1 $2 $3 0 1-0 1-1", "XREADGROUP GROUP g $member STREAMS $1 $2 > >",
    ]);

    public static KeyFamily Places { get; } = new('g', "GEOADD $1 13.361389 38.115556 a 15.087269 37.502669 b",
    [
        "DEL $1", "RENAME $1 $2", "GEOADD $1 13.1|14.25|15.5 37.5|38.01 $member", "GEODIST $1 $member $member km",
        "GEOHASH|GEOPOS $1 $member", "GEOSEARCH $1 FROMLONLAT 14 38 BYRADIUS 90 km", "GEOSEARCHSTORE $1 $2 FROMLONLAT 14 38 BYRADIUS 90 km",
    ]);

    public static KeyFamily HyperLogLogs { get; } = new('p', "PFADD $1 $many",
    [
        .. AnyType, "PFADD $1 $member", "PFADD $1 $value $value", "PFCOUNT $1", "PFCOUNT $1 $2 $3", "PFMERGE $1 $2 $3",
    ]);
}
