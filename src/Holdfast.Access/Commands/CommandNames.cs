using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>The commands and subcommands that a rule may name, over all protocols.</summary>
public static class CommandNames
{
    // Includes the commands of Redis that Holdfast lacks, since existing rules often deny them. A test compares it with the command table.
    private const string Redis = """
        acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|help acl|list acl|load acl|log acl|save acl|setuser acl|users
        acl|whoami append asking auth bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush
        bzmpop bzpopmax bzpopmin client|caching client|getname client|getredir client|help client|id client|info client|kill client|list
        client|missed client|no-evict client|no-touch client|pause client|position client|reply client|setinfo client|setname
        client|tracking client|trackinginfo client|unblock client|unpause cluster|addslots cluster|addslotsrange cluster|bumpepoch
        cluster|count-failure-reports cluster|countkeysinslot cluster|delslots cluster|delslotsrange cluster|failover cluster|flushslots
        cluster|forget cluster|getkeysinslot cluster|help cluster|info cluster|keyslot cluster|links cluster|meet cluster|myid
        cluster|myshardid cluster|nodes cluster|replicas cluster|replicate cluster|reset cluster|saveconfig cluster|set-config-epoch
        cluster|setslot cluster|shards cluster|slaves cluster|slot-stats cluster|slots command command|count command|docs command|getkeys
        command|getkeysandflags command|help command|info command|list config|get config|help config|resetstat config|rewrite config|set
        copy dbsize debug decr decrby del delex delifeq digest discard dump echo eval eval_ro evalsha evalsha_ro exec exists expire
        expireat expiretime failover fcall fcall_ro flushall flushdb ft._list ft.aggregate ft.aliasadd ft.aliasdel ft.aliasupdate ft.alter
        ft.create ft.cursor ft.drop ft.dropindex ft.info ft.search function|delete function|dump function|flush function|help
        function|kill function|list function|load function|restore function|stats geoadd geodist geohash geopos georadius georadius_ro
        georadiusbymember georadiusbymember_ro geosearch geosearchstore get getbit getdel getex getrange getset hdel hello hexists hexpire
        hexpireat hexpiretime hget hgetall hgetdel hgetex hincrby hincrbyfloat hkeys hlen hmget hmset hotkeys|get hotkeys|help
        hotkeys|reset hotkeys|start hotkeys|stop hpersist hpexpire hpexpireat hpexpiretime hpttl hrandfield hscan hset hsetex hsetnx
        hstrlen httl hvals incr incrby incrbyfloat increx info json.debug|help json.forget keys lastsave latency|doctor latency|graph
        latency|help latency|histogram latency|history latency|latest latency|reset lcs lindex linsert llen lmove lmpop lolwut lpop lpos
        lpush lpushx lrange lrem lset ltrim memory|doctor memory|help memory|malloc-stats memory|purge memory|stats memory|usage mget
        migrate module|help module|list module|load module|loadex module|unload monitor move mset msetex msetnx multi object|encoding
        object|freq object|help object|idletime object|refcount persist pexpire pexpireat pexpiretime pfadd pfcount pfdebug pfmerge
        pfselftest ping psetex psubscribe psync pttl publish pubsub|channels pubsub|help pubsub|numpat pubsub|numsub pubsub|shardchannels
        pubsub|shardnumsub punsubscribe quit randomkey readonly readwrite rename renamenx replconf replicaof reset restore restore-asking
        role rpop rpoplpush rpush rpushx sadd save scan scard script|debug script|exists script|flush script|help script|kill script|load
        sdiff sdiffstore select sentinel|ckquorum sentinel|config sentinel|debug sentinel|failover sentinel|flushconfig
        sentinel|get-master-addr-by-name sentinel|help sentinel|info-cache sentinel|is-master-down-by-addr sentinel|master sentinel|masters
        sentinel|monitor sentinel|myid sentinel|get-primary-addr-by-name sentinel|is-primary-down-by-addr sentinel|primaries
        sentinel|primary
        sentinel|pending-scripts sentinel|remove sentinel|replicas sentinel|reset sentinel|sentinels sentinel|set
        sentinel|simulate-failure sentinel|slaves set setbit setex setnx setrange shutdown sinter sintercard sinterstore sismember slaveof
        slowlog|get slowlog|help slowlog|len slowlog|reset smembers smismember smove sort sort_ro spop spublish srandmember srem sscan
        ssubscribe strlen subscribe substr sunion sunionstore sunsubscribe swapdb sync time touch ttl type unlink unsubscribe unwatch wait
        waitaof watch xack xackdel xadd xautoclaim xcfgset xclaim xdel xdelex xgroup|create xgroup|createconsumer xgroup|delconsumer
        xgroup|destroy xgroup|help xgroup|setid xidmprecord xinfo|consumers xinfo|groups xinfo|help xinfo|stream xlen xnack xpending
        xrange xread xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount
        zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank
        zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore
        """;

    private static readonly HashSet<string> Known = Collect();

    /// <summary>Whether a name in lower case, such as <c>get</c>, <c>client</c> or <c>client|kill</c>, is a command.</summary>
    public static bool Contains(string name) => Known.Contains(name);

    /// <summary>Whether a name in lower case is that of a Redis command or container, whether or not Holdfast has it.</summary>
    public static bool IsRedisCommand(string name) => RedisNames().Any(known => known.Split('|')[0] == name);

    private static string[] RedisNames() => Redis.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static HashSet<string> Collect()
    {
        string[] names =
        [
            .. RedisNames(),
            .. Enum.GetValues<Operation>().Select(static operation => operation.Row().Command),
            .. FunctionTable.All.Select(static function => function.Row().Command),
            "etcd|read",
            "etcd|write",
        ];
        return [.. names, .. names.Select(static name => name.Split('|')[0])];
    }
}
