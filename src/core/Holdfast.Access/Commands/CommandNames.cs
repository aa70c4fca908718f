using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>The commands and subcommands that a rule may name, and their categories. All protocols go by this table.</summary>
public static class CommandNames
{
    // Each run of categories applies to the commands that follow it. A test compares this with the Redis front end's command table.
    private const string Categorized = """
        @keyspace @read @fast dbsize exists expiretime pexpiretime pttl touch ttl type
        @keyspace @read @slow dump object|encoding object|freq object|idletime object|refcount randomkey scan
        @keyspace @read @slow @dangerous keys
        @keyspace @write @fast expire expireat move persist pexpire pexpireat renamenx unlink
        @keyspace @write @fast @dangerous swapdb
        @keyspace @write @slow copy del rename
        @keyspace @write @slow @dangerous flushall flushdb restore
        @keyspace @slow object|help
        @string @read @fast digest get mget strlen
        @string @read @slow getrange lcs substr
        @string @write @fast append decr decrby delex delifeq getdel getex getset incr incrby incrbyfloat increx setnx
        @string @write @slow mset msetex msetnx psetex set setex setrange
        @bitmap @read @fast bitfield_ro getbit
        @bitmap @read @slow bitcount bitpos
        @bitmap @write @slow bitfield bitop setbit
        @hyperloglog @read @slow pfcount
        @hyperloglog @write @fast pfadd
        @hyperloglog @write @slow pfmerge
        @geo @read @slow geodist geohash geopos georadius_ro georadiusbymember_ro geosearch
        @geo @write @slow geoadd georadius georadiusbymember geosearchstore
        @hash @read @fast hexists hexpiretime hget hlen hmget hpexpiretime hpttl hstrlen httl
        @hash @read @slow hgetall hkeys hrandfield hscan hvals
        @hash @write @fast hdel hexpire hexpireat hgetdel hgetex hincrby hincrbyfloat hmset hpersist hpexpire hpexpireat hset hsetex hsetnx
        @list @set @sortedset @read @slow @dangerous sort_ro
        @list @set @sortedset @write @slow @dangerous sort
        @list @read @fast llen
        @list @read @slow lindex lpos lrange
        @list @write @fast lpop lpush lpushx rpop rpush rpushx
        @list @write @slow linsert lmove lmpop lrem lset ltrim rpoplpush
        @list @write @slow @blocking blmove blmpop blpop brpop brpoplpush
        @set @read @fast scard sismember smismember
        @set @read @slow sdiff sinter sintercard smembers srandmember sscan sunion
        @set @write @fast sadd smove spop srem
        @set @write @slow sdiffstore sinterstore sunionstore
        @sortedset @read @fast zcard zcount zlexcount zmscore zrank zrevrank zscore
        @sortedset @read @slow zdiff zinter zintercard zrandmember zrange zrangebylex zrangebyscore zrevrange zrevrangebylex
            zrevrangebyscore zscan zunion
        @sortedset @write @fast zadd zincrby zpopmax zpopmin zrem
        @sortedset @write @fast @blocking bzpopmax bzpopmin
        @sortedset @write @slow zdiffstore zinterstore zmpop zrangestore zremrangebylex zremrangebyrank zremrangebyscore zunionstore
        @sortedset @write @slow @blocking bzmpop
        @stream @read @fast xlen
        @stream @read @slow xinfo|consumers xinfo|groups xinfo|stream xpending xrange xrevrange
        @stream @read @slow @blocking xread
        @stream @write @fast xack xackdel xadd xautoclaim xcfgset xclaim xdel xdelex xidmprecord xnack xsetid
        @stream @write @slow xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid xtrim
        @stream @write @slow @blocking xreadgroup
        @stream @slow xgroup|help xinfo|help
        @json @read @slow json.arrindex json.arrlen json.debug|memory json.get json.mget json.objkeys json.objlen json.resp json.strlen
            json.type
        @json @write @slow json.arrappend json.arrinsert json.arrpop json.arrtrim json.clear json.del json.forget json.merge json.mset
            json.numincrby json.nummultby json.numpowby json.set json.strappend json.toggle
        @json @slow json.debug|help
        @search @read @slow ft._list ft.aggregate ft.cursor ft.hybrid ft.info ft.search ft.tagvals
        @search @write @slow ft.aliasadd ft.aliasdel ft.aliasupdate ft.alter ft.create
        @search @write @slow @dangerous ft.drop ft.dropindex
        @search @admin @slow @dangerous ft.config|get ft.config|set
        @search @slow ft.config|help
        @pubsub @fast publish spublish
        @pubsub @slow psubscribe pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub punsubscribe ssubscribe
            subscribe sunsubscribe unsubscribe
        @scripting @write @slow function|delete function|flush function|load function|restore
        @scripting @slow eval eval_ro evalsha evalsha_ro fcall fcall_ro function|dump function|help function|kill function|list
            function|stats script|exists script|flush script|help script|kill script|load
        @transaction @fast discard multi unwatch watch
        @transaction @slow exec
        @connection @admin @slow @dangerous client|kill client|list client|no-evict client|pause client|unblock client|unpause
        @connection @fast asking auth echo hello ping quit readonly readwrite reset select
        @connection @slow client|caching client|getname client|getredir client|help client|id client|info client|missed client|no-touch
            client|position client|reply client|setinfo client|setname client|tracking client|trackinginfo command command|count
            command|docs command|getkeys command|getkeysandflags command|help command|info command|list sentinel|ckquorum sentinel|config
            sentinel|debug sentinel|failover sentinel|flushconfig sentinel|get-master-addr-by-name sentinel|get-primary-addr-by-name
            sentinel|help sentinel|info-cache sentinel|is-master-down-by-addr sentinel|is-primary-down-by-addr sentinel|master
            sentinel|masters sentinel|monitor sentinel|myid sentinel|pending-scripts sentinel|primaries sentinel|primary sentinel|remove
            sentinel|replicas sentinel|reset sentinel|sentinels sentinel|set sentinel|simulate-failure sentinel|slaves waitaof
        @connection @slow @blocking wait
        @admin @fast @dangerous lastsave role
        @admin @slow @dangerous acl|deluser acl|dryrun acl|getuser acl|list acl|load acl|log acl|save acl|setuser acl|users bgrewriteaof
            bgsave cluster|failover cluster|forget cluster|meet config|get config|resetstat config|rewrite config|set debug hotkeys|get
            hotkeys|reset hotkeys|start hotkeys|stop latency|doctor latency|graph latency|histogram latency|history latency|latest
            latency|reset module|list monitor psync replconf save shutdown slowlog|get slowlog|len slowlog|reset sync
        @read @fast lolwut
        @read @slow memory|usage
        @fast time
        @slow acl acl|cat acl|genpass acl|help acl|whoami client cluster cluster|countkeysinslot cluster|getkeysinslot cluster|help
            cluster|info cluster|keyslot cluster|myid cluster|myshardid cluster|nodes cluster|shards cluster|slots config config|help
            ft.config function hotkeys hotkeys|help json.debug latency latency|help memory memory|doctor memory|help memory|malloc-stats
            memory|purge memory|stats module module|help object pubsub pubsub|help script sentinel slowlog slowlog|help xgroup xinfo
        @slow @dangerous info
        """;

    // Commands that only Redis, Valkey or their modules have. Existing ACL files name them.
    private const string Unsupported = """
        _ft.aggregate _ft.config|get _ft.config|help _ft.config|set _ft.cursor|del _ft.cursor|gc _ft.cursor|profile _ft.cursor|read
        _ft.debug _ft.del _ft.hybrid _ft.info _ft.mget _ft.profile _ft.safeadd _ft.search _ft.spellcheck _ft.tagvals arcount ardel
        ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset bf.add
        bf.card bf.debug bf.exists bf.info bf.insert bf.load bf.loadchunk bf.madd bf.mexists bf.reserve bf.scandump cf.add cf.addnx
        cf.compact cf.count cf.debug cf.del cf.exists cf.info cf.insert cf.insertnx cf.loadchunk cf.mexists cf.reserve cf.scandump
        client|capa client|import-source clusterscan cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|cancelslotmigrations
        cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|flushslot cluster|flushslots cluster|getslotmigrations
        cluster|links cluster|migrateslots cluster|migration cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
        cluster|set-config-epoch cluster|setslot cluster|slaves cluster|slot-stats cluster|syncslots cms.incrby cms.info cms.initbydim
        cms.initbyprob cms.merge cms.query commandlog commandlog|get commandlog|help commandlog|len commandlog|reset failover
        ft._aliasaddifnx ft._aliasdelifx ft._alterifnx ft._createifnx ft._debug ft._dropifx ft._dropindexifx ft._restoreifnx|schema ft.add
        ft.aliaslist ft.cursor|del ft.cursor|gc ft.cursor|profile ft.cursor|read ft.del
        ft.dictadd ft.dictdel ft.dictdump ft.explain ft.explaincli ft.get ft.internal_update ft.mget ft.profile ft.safeadd
        ft.spellcheck ft.sugadd ft.sugdel ft.sugget ft.suglen ft.synadd ft.syndump ft.synupdate migrate module|load module|loadex
        module|unload pfdebug pfselftest replicaof restore-asking script|debug script|show search.clusterinfo search.clusterrefresh
        search.clusterset slaveof tdigest.add tdigest.byrank tdigest.byrevrank tdigest.cdf tdigest.create tdigest.info tdigest.max
        tdigest.merge tdigest.min tdigest.quantile tdigest.rank tdigest.reset tdigest.revrank tdigest.trimmed_mean timeseries.clusterset
        timeseries.clustersetfromshard timeseries.forceshardsconnection timeseries.hello timeseries.infocluster
        timeseries.innercommunication timeseries.networktest timeseries.refreshcluster topk.add topk.count topk.incrby topk.info topk.list
        topk.query topk.reserve trimslots ts.add ts.alter ts.create ts.createrule ts.decrby ts.del ts.deleterule ts.get ts.incrby ts.info
        ts.madd ts.mget ts.mrange ts.mrevrange ts.queryindex ts.range ts.revrange vadd vcard vdim vemb vgetattr vinfo vismember vlinks
        vrandmember vrange vrem vsetattr vsim
        """;

    private static readonly Dictionary<string, CommandCategories> Categories = ReadCategories();
    private static readonly HashSet<string> Redis = WithContainers([.. Categories.Keys, .. Split(Unsupported)]);

    private static readonly HashSet<string> Known = WithContainers(
    [
        .. Redis,
        .. Enum.GetValues<Operation>().Select(static operation => operation.Row().Command),
        .. FunctionTable.All.Select(static function => function.Row().Command),
        "etcd|read",
        "etcd|write",
    ]);

    private static readonly HashSet<string> Containers =
        [.. Known.Where(static name => name.Contains('|', StringComparison.Ordinal)).Select(ContainerOf)];

    /// <summary>Whether a name in lower case, such as <c>get</c>, <c>client</c> or <c>client|kill</c>, is a command.</summary>
    public static bool Contains(string name) => Known.Contains(name);

    /// <summary>Whether a name in lower case is that of a Redis command or container, whether or not Holdfast has it.</summary>
    public static bool IsRedisCommand(string name) => Redis.Contains(name) && !name.Contains('|', StringComparison.Ordinal);

    /// <summary>Whether a name such as <c>select|0</c> is a Redis command without subcommands, and a first argument.</summary>
    internal static bool HasFirstArgument(string name) =>
        name.Split('|') is [var command, { Length: > 0 }] && Redis.Contains(command) && !Containers.Contains(command);

    /// <summary>The categories of a Redis command; none if Holdfast lacks it.</summary>
    internal static CommandCategories CategoriesOf(string name) => Categories.GetValueOrDefault(name);

    private static string[] Split(string words) => words.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static string ContainerOf(string name) => name.Split('|')[0];

    private static HashSet<string> WithContainers(string[] names) => [.. names, .. names.Select(ContainerOf)];

    private static Dictionary<string, CommandCategories> ReadCategories()
    {
        Dictionary<string, CommandCategories> table = [];
        CommandCategories categories = CommandCategories.None;
        bool followsCategory = false;
        foreach (string word in Split(Categorized))
        {
            if (word[0] == '@')
            {
                categories = (followsCategory ? categories : CommandCategories.None) | CategoryNames.Find(word[1..])!.Value;
            }
            else
            {
                table.Add(word, categories);
            }

            followsCategory = word[0] == '@';
        }

        return table;
    }
}
