// A member that runs the Redis command of its name is described by its attribute.
#pragma warning disable CS1591

using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// The built-in commands that the store runs where the data is, each with its only definition (docs/internals/adding-a-command.md). A function takes the
/// arguments of its Redis command in the same order, but with the keys first and without <c>numkeys</c>. The numbers are on the wire and
/// in the log: never change or reuse one.
/// </summary>
public enum Function : ushort
{
    None = 0,

    // Strings and keys
    [Read("getrange", keys: 1, arguments: 2, ShowsValues = true)] GetRange = 1,
    [Write("setrange", keys: 1, arguments: 2, Access = KeyAccess.Write, Event = KeyEvent.SetRange)] SetRange = 2,
    [Write("incrbyfloat", keys: 1, arguments: 1, Event = KeyEvent.IncrByFloat)] IncrByFloat = 3,
    [Read("lcs", keys: 2, arguments: 0, Variadic = true, ShowsValues = true)] Lcs = 4,
    [Read("object encoding", keys: 1, arguments: 0, Access = KeyAccess.None)] ObjectEncoding = 5,
    [Read("memory usage", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.None)] MemoryUsage = 6,
    [Write("delifeq", keys: 1, arguments: 1, Access = KeyAccess.Write, Needs = WriteNeed.Nothing, Event = KeyEvent.Del)]
    DelIfEq = 7,
    /// <summary>SET with IFEQ, IFNE, IFDEQ or IFDNE.</summary>
    [Write("set if", keys: 1, arguments: 1, Variadic = true, Command = "set", NeedsTime = true, Event = KeyEvent.Set)]
    SetIf = 8,
    [Write("delex", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.Del)]
    DelEx = 9,
    [Read("digest", keys: 1, arguments: 0)] Digest = 18,
    [Write("increx", keys: 1, arguments: 0, Variadic = true, NeedsTime = true, Event = KeyEvent.IncrBy)] IncrEx = 19,
    /// <summary>The keys, a value for each, and the options.</summary>
    [Write("msetex", keys: 1, arguments: 1, Variadic = true, StartsWithKey = false, Access = KeyAccess.Write,
        OtherAccess = KeyAccess.Write, NeedsTime = true, Event = KeyEvent.Set)]
    MSetEx = 77,

    // Bitmaps, and MSETNX
    [Read("getbit", keys: 1, arguments: 1)] GetBit = 10,
    [Write("setbit", keys: 1, arguments: 2, Event = KeyEvent.SetBit)] SetBit = 11,
    [Read("bitcount", keys: 1, arguments: 0, Variadic = true)] BitCount = 12,
    [Read("bitpos", keys: 1, arguments: 1, Variadic = true)] BitPos = 13,
    /// <summary>The destination, the sources, and the operation.</summary>
    [Write("bitop", keys: 2, arguments: 1, Variadic = true, StartsWithKey = false, Access = KeyAccess.Write,
        Event = KeyEvent.Set)]
    BitOp = 14,
    [Write("bitfield", keys: 1, arguments: 0, Variadic = true, Event = KeyEvent.SetBit)] BitField = 15,
    [Read("bitfield_ro", keys: 1, arguments: 0, Variadic = true)] BitFieldReadOnly = 16,
    /// <summary>The keys, then a value for each.</summary>
    [Write("msetnx", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, OtherAccess = KeyAccess.Write,
        Event = KeyEvent.Set)]
    MSetNx = 17,

    // Hashes
    [Write("hset", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.HSet)] HSet = 20,
    [Write("hmset", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.HSet)] HMSet = 21,
    [Write("hsetnx", keys: 1, arguments: 2, Access = KeyAccess.Write, Event = KeyEvent.HSet)] HSetNx = 22,
    [Read("hget", keys: 1, arguments: 1, ShowsValues = true)] HGet = 23,
    [Read("hmget", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] HMGet = 24,
    [Read("hgetall", keys: 1, arguments: 0, ShowsValues = true)] HGetAll = 25,
    [Read("hkeys", keys: 1, arguments: 0, ShowsValues = true)] HKeys = 26,
    [Read("hvals", keys: 1, arguments: 0, ShowsValues = true)] HVals = 27,
    [Read("hlen", keys: 1, arguments: 0, Access = KeyAccess.None)] HLen = 28,
    [Read("hexists", keys: 1, arguments: 1, Access = KeyAccess.None)] HExists = 29,
    [Read("hstrlen", keys: 1, arguments: 1, Access = KeyAccess.None)] HStrLen = 30,
    [Write("hdel", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.HDel)]
    HDel = 31,
    [Write("hincrby", keys: 1, arguments: 2, Event = KeyEvent.HIncrBy)] HIncrBy = 32,
    [Write("hincrbyfloat", keys: 1, arguments: 2, Event = KeyEvent.HIncrByFloat)] HIncrByFloat = 33,
    [Read("hrandfield", keys: 1, arguments: 0, Variadic = true, Seeded = true, ShowsValues = true)] HRandField = 34,
    [Read("hscan", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] HScan = 35,

    // Lists
    [Write("lpush", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.LPush)] LPush = 40,
    [Write("rpush", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.RPush)] RPush = 41,
    [Write("lpushx", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.LPush)] LPushX = 42,
    [Write("rpushx", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.RPush)] RPushX = 43,
    [Write("lpop", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.LPop)] LPop = 44,
    [Write("rpop", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.RPop)] RPop = 45,
    [Read("llen", keys: 1, arguments: 0, Access = KeyAccess.None)] LLen = 46,
    [Read("lindex", keys: 1, arguments: 1, ShowsValues = true)] LIndex = 47,
    [Write("lset", keys: 1, arguments: 2, Access = KeyAccess.Write, Event = KeyEvent.LSet)] LSet = 48,
    [Write("linsert", keys: 1, arguments: 3, Access = KeyAccess.Write, Event = KeyEvent.LInsert)] LInsert = 49,
    [Read("lrange", keys: 1, arguments: 2, ShowsValues = true)] LRange = 50,
    [Write("ltrim", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing, Event = KeyEvent.LTrim)]
    LTrim = 51,
    [Write("lrem", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing, Event = KeyEvent.LRem)]
    LRem = 52,
    [Read("lpos", keys: 1, arguments: 1, Variadic = true)] LPos = 53,
    [Write("lmove", keys: 2, arguments: 2, OtherAccess = KeyAccess.Write, Event = KeyEvent.Varies)] LMove = 54,
    [Write("lmpop", keys: 1, arguments: 1, Variadic = true, StartsWithKey = false, OtherAccess = KeyAccess.Both,
        Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    LMPop = 55,

    // Sets
    [Write("sadd", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.SAdd)] SAdd = 60,
    [Write("srem", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.SRem)]
    SRem = 61,
    [Read("scard", keys: 1, arguments: 0, Access = KeyAccess.None)] SCard = 62,
    [Read("sismember", keys: 1, arguments: 1, Access = KeyAccess.None)] SIsMember = 63,
    [Read("smismember", keys: 1, arguments: 1, Variadic = true)] SMIsMember = 64,
    [Read("smembers", keys: 1, arguments: 0, ShowsValues = true)] SMembers = 65,
    [Write("smove", keys: 2, arguments: 1, OtherAccess = KeyAccess.Write, Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    SMove = 66,
    [Write("spop", keys: 1, arguments: 0, Variadic = true, Seeded = true, Needs = WriteNeed.Nothing, Event = KeyEvent.SPop)]
    SPop = 67,
    [Read("srandmember", keys: 1, arguments: 0, Variadic = true, Seeded = true, ShowsValues = true)] SRandMember = 68,
    [Read("sscan", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] SScan = 69,
    [Read("sinter", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] SInter = 70,
    [Read("sintercard", keys: 1, arguments: 0, Variadic = true, StartsWithKey = false)] SInterCard = 71,
    [Write("sinterstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.SInterStore)]
    SInterStore = 72,
    [Read("sunion", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] SUnion = 73,
    [Write("sunionstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.SUnionStore)]
    SUnionStore = 74,
    [Read("sdiff", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] SDiff = 75,
    [Write("sdiffstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.SDiffStore)]
    SDiffStore = 76,

    // Sorted sets
    [Write("zadd", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.Varies)] ZAdd = 80,
    [Write("zincrby", keys: 1, arguments: 2, Event = KeyEvent.ZIncr)] ZIncrBy = 81,
    [Write("zrem", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.ZRem)]
    ZRem = 82,
    [Read("zcard", keys: 1, arguments: 0, Access = KeyAccess.None)] ZCard = 83,
    [Read("zscore", keys: 1, arguments: 1)] ZScore = 84,
    [Read("zmscore", keys: 1, arguments: 1, Variadic = true)] ZMScore = 85,
    [Read("zrank", keys: 1, arguments: 1)] ZRank = 86,
    [Read("zrevrank", keys: 1, arguments: 1)] ZRevRank = 87,
    [Write("zpopmin", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.ZPopMin)]
    ZPopMin = 88,
    [Write("zpopmax", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.ZPopMax)]
    ZPopMax = 89,
    [Write("zmpop", keys: 1, arguments: 1, Variadic = true, StartsWithKey = false, OtherAccess = KeyAccess.Both,
        Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    ZMPop = 90,
    [Read("zrandmember", keys: 1, arguments: 0, Variadic = true, Seeded = true, ShowsValues = true)] ZRandMember = 91,
    [Read("zscan", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] ZScan = 92,
    [Read("zrange", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRange = 93,
    [Read("zrevrange", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRevRange = 94,
    [Read("zrangebyscore", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRangeByScore = 95,
    [Read("zrevrangebyscore", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRevRangeByScore = 96,
    [Read("zrangebylex", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRangeByLex = 97,
    [Read("zrevrangebylex", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] ZRevRangeByLex = 98,
    [Write("zrangestore", keys: 2, arguments: 2, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.ZRangeStore)]
    ZRangeStore = 99,
    [Read("zcount", keys: 1, arguments: 2)] ZCount = 100,
    [Read("zlexcount", keys: 1, arguments: 2)] ZLexCount = 101,
    [Write("zremrangebyrank", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.ZRemRangeByRank)]
    ZRemRangeByRank = 102,
    [Write("zremrangebyscore", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.ZRemRangeByScore)]
    ZRemRangeByScore = 103,
    [Write("zremrangebylex", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.ZRemRangeByLex)]
    ZRemRangeByLex = 104,
    [Read("zunion", keys: 1, arguments: 0, Variadic = true, StartsWithKey = false, ShowsValues = true)] ZUnion = 105,
    [Read("zinter", keys: 1, arguments: 0, Variadic = true, StartsWithKey = false, ShowsValues = true)] ZInter = 106,
    [Read("zdiff", keys: 1, arguments: 0, Variadic = true, StartsWithKey = false, ShowsValues = true)] ZDiff = 107,
    [Write("zunionstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.ZUnionStore)]
    ZUnionStore = 108,
    [Write("zinterstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.ZInterStore)]
    ZInterStore = 109,
    [Write("zdiffstore", keys: 2, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.ZDiffStore)]
    ZDiffStore = 110,
    [Read("zintercard", keys: 1, arguments: 0, Variadic = true, StartsWithKey = false)] ZInterCard = 111,
    [Read("zrank withscore", keys: 1, arguments: 2, Command = "zrank")] ZRankWithScore = 112,
    [Read("zrevrank withscore", keys: 1, arguments: 2, Command = "zrevrank")] ZRevRankWithScore = 113,

    // Geo
    [Write("geoadd", keys: 1, arguments: 3, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.ZAdd)] GeoAdd = 120,
    [Read("geodist", keys: 1, arguments: 2, Variadic = true)] GeoDist = 121,
    [Read("geohash", keys: 1, arguments: 0, Variadic = true)] GeoHash = 122,
    [Read("geopos", keys: 1, arguments: 0, Variadic = true)] GeoPos = 123,
    [Read("geosearch", keys: 1, arguments: 5, Variadic = true, ShowsValues = true)] GeoSearch = 124,
    [Write("geosearchstore", keys: 2, arguments: 5, Variadic = true, Access = KeyAccess.Write,
        Event = KeyEvent.GeoSearchStore)]
    GeoSearchStore = 125,
    /// <summary>GEORADIUS without STORE.</summary>
    [Read("georadius", keys: 1, arguments: 4, Variadic = true, ShowsValues = true)] GeoRadius = 126,
    /// <summary>GEORADIUS with STORE or STOREDIST: the key, the destination, and all other arguments unchanged.</summary>
    [Write("georadius store", keys: 2, arguments: 4, Variadic = true, Command = "georadius", Access = KeyAccess.Read,
        OtherAccess = KeyAccess.Write, Event = KeyEvent.GeoRadiusStore)]
    GeoRadiusStore = 127,
    /// <summary>GEORADIUSBYMEMBER without STORE.</summary>
    [Read("georadiusbymember", keys: 1, arguments: 3, Variadic = true, ShowsValues = true)] GeoRadiusByMember = 128,
    /// <summary>Like <see cref="GeoRadiusStore"/>, for GEORADIUSBYMEMBER.</summary>
    [Write("georadiusbymember store", keys: 2, arguments: 3, Variadic = true, Command = "georadiusbymember",
        Access = KeyAccess.Read, OtherAccess = KeyAccess.Write, Event = KeyEvent.GeoRadiusStore)]
    GeoRadiusByMemberStore = 129,

    // HyperLogLog
    [Write("pfadd", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.PfAdd)] PfAdd = 140,
    [Read("pfcount", keys: 1, arguments: 0, Variadic = true)] PfCount = 141,
    [Write("pfmerge", keys: 1, arguments: 0, Variadic = true, Event = KeyEvent.PfAdd)] PfMerge = 142,

    // Whole values
    /// <summary>SORT without patterns of other keys, and without STORE.</summary>
    [Read("sort", keys: 1, arguments: 0, Variadic = true, Command = "sort_ro", ShowsValues = true)] Sort = 150,
    /// <summary>SORT with STORE: the key, the destination, and all other arguments unchanged.</summary>
    [Write("sort store", keys: 2, arguments: 0, Variadic = true, Command = "sort", Access = KeyAccess.Read,
        OtherAccess = KeyAccess.Write, Event = KeyEvent.SortStore)]
    SortStore = 151,
    /// <summary>
    /// A key, its content as <see cref="Describe"/> returns it, an expiry time in ms (u64; zero: none), and flags (u8; 1: replace an
    /// existing key, 2: the time is relative).
    /// </summary>
    [Write("restore", keys: 1, arguments: 3, Variadic = true, Access = KeyAccess.Write, NeedsTime = true,
        Event = KeyEvent.Restore)]
    Restore = 152,
    /// <summary>Serializes a key for <see cref="Edit"/>: its type (u8), then the bytes of a string, or an <see cref="EditLog"/>.</summary>
    [Read("describe", keys: 1, arguments: 0, Command = "dump", ShowsValues = true)] Describe = 180,
    /// <summary>
    /// A key, an <see cref="EditLog"/>, and the expiry time (u64, in ms since the Unix epoch; zero: none; empty: unchanged).
    /// </summary>
    [Write("edit", keys: 1, arguments: 2, Command = "restore", Access = KeyAccess.Write)] Edit = 181,
    /// <summary>
    /// A key, a list of <see cref="ChangeCause"/>, and a number of operations (i32). That many of the next writes in the batch store
    /// the result of commands that ran on a copy of the key. They get these causes instead of their own.
    /// </summary>
    [Write("notify", keys: 1, arguments: 2, Command = "restore", Place = OperationPlace.Batch, Access = KeyAccess.Write,
        Needs = WriteNeed.Nothing, Event = KeyEvent.None)]
    Notify = 182,

    // Deadlines of hash fields
    [Write("hexpire", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.Varies)]
    HExpire = 160,
    [Write("hpexpire", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.Varies)]
    HPExpire = 161,
    [Write("hexpireat", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.Varies)]
    HExpireAt = 162,
    [Write("hpexpireat", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.Varies)]
    HPExpireAt = 163,
    [Read("httl", keys: 1, arguments: 3, Variadic = true)] HTtl = 164,
    [Read("hpttl", keys: 1, arguments: 3, Variadic = true)] HPTtl = 165,
    [Read("hexpiretime", keys: 1, arguments: 3, Variadic = true)] HExpireTime = 166,
    [Read("hpexpiretime", keys: 1, arguments: 3, Variadic = true)] HPExpireTime = 167,
    [Write("hpersist", keys: 1, arguments: 3, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.HPersist)]
    HPersist = 168,
    [Write("hgetex", keys: 1, arguments: 3, Variadic = true, Needs = WriteNeed.NoValue, NeedsTime = true,
        Event = KeyEvent.Varies)]
    HGetEx = 169,
    [Write("hsetex", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, NeedsTime = true,
        Event = KeyEvent.HSet)]
    HSetEx = 170,
    [Write("hgetdel", keys: 1, arguments: 3, Variadic = true, Needs = WriteNeed.Nothing, NeedsTime = true,
        Event = KeyEvent.HDel)]
    HGetDel = 171,

    /// <summary>
    /// A key, and <see cref="FieldDeadlineShift"/>. Moves some of the postponed deadlines of a hash back; returns how many. Other types are
    /// left unchanged.
    /// </summary>
    [Write("shift", keys: 1, arguments: 1, Command = "restore", Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        NeedsTime = true, Event = KeyEvent.None)]
    ShiftFieldDeadlines = 153,

    // One partition's part of a command on many keys
    /// <summary>Returns the number of keys that it removed.</summary>
    [Write("del", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.Write, OtherAccess = KeyAccess.Write,
        Needs = WriteNeed.Nothing, Event = KeyEvent.Del)]
    Del = 183,
    [Read("exists", keys: 1, arguments: 0, Variadic = true)] Exists = 184,
    [Read("touch", keys: 1, arguments: 0, Variadic = true)] Touch = 185,
    /// <summary>The keys, then a value for each.</summary>
    [Write("mset", keys: 1, arguments: 1, Variadic = true, Place = OperationPlace.Batch, Access = KeyAccess.Write,
        OtherAccess = KeyAccess.Write, Event = KeyEvent.Set)]
    MSet = 186,
    /// <summary>Fails an atomic batch if any of its keys exists.</summary>
    [Read("absent", keys: 1, arguments: 0, Variadic = true, Command = "exists", Place = OperationPlace.Batch)] Absent = 187,
    [Read("mget", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] MGet = 188,

    // Locks
    /// <summary>
    /// A key, a <see cref="LockHolder"/>, and a lease in ms (u64). Returns the token if the lock was free or is already this holder's,
    /// which renews it. Otherwise returns the current <see cref="LockValue"/>, or null if the key is not a lock.
    /// It can't be in a batch: a transaction runs its operations twice, at different revisions, and the token is a revision.
    /// </summary>
    [Write("lock", keys: 1, arguments: 2, Command = "set", Place = OperationPlace.Request, NeedsTime = true,
        Event = KeyEvent.Varies)]
    Lock = 190,
    /// <summary>
    /// A key, a token (u64), and a new lease in ms (u64). Returns what <see cref="Lock"/> does, but null if the lock is free.
    /// </summary>
    [Write("renew", keys: 1, arguments: 2, Command = "pexpire", Needs = WriteNeed.NoValue, NeedsTime = true,
        Event = KeyEvent.Expire)]
    Renew = 191,
    /// <summary>A key and a token (u64). Deletes the key, and returns what <see cref="Renew"/> does.</summary>
    [Write("unlock", keys: 1, arguments: 1, Command = "del", Needs = WriteNeed.Nothing, Event = KeyEvent.Del)] Unlock = 192,
    /// <summary>A key and a token (u64). Fails its batch unless the lock is held with that token.</summary>
    [Read("fence", keys: 1, arguments: 1, Command = "exists", Place = OperationPlace.Batch, Access = KeyAccess.None, IsCheck = true)]
    Fence = 193,

    // Streams
    [Write("xadd", keys: 1, arguments: 3, Variadic = true, Access = KeyAccess.Write, NeedsTime = true, Event = KeyEvent.XAdd)]
    XAdd = 200,
    [Read("xrange", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] XRange = 201,
    [Read("xrevrange", keys: 1, arguments: 2, Variadic = true, ShowsValues = true)] XRevRange = 202,
    [Read("xlen", keys: 1, arguments: 0, Access = KeyAccess.None)] XLen = 203,
    [Write("xdel", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.XDel)]
    XDel = 204,
    /// <summary>XTRIM, up to the limit of one call.</summary>
    [Write("xtrim", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.XTrim)]
    XTrim = 205,
    /// <summary>Like <see cref="XTrim"/>, for nodes of 0.4.0. Below level 18, a negative count meant that more was left.</summary>
    [Write("xtrim step", keys: 1, arguments: 0, Variadic = true, Command = "xtrim", Access = KeyAccess.Write,
        Needs = WriteNeed.Nothing, Event = KeyEvent.XTrim)]
    XTrimStep = 206,
    [Write("xsetid", keys: 1, arguments: 1, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.XSetId)] XSetId = 207,
    /// <summary>
    /// The keys, COUNT (0: none), <see cref="StreamReadOptions"/>, and an ID for each key. Returns an array of keys with their entries,
    /// or none.
    /// </summary>
    [Read("xread", keys: 1, arguments: 3, Variadic = true, StartsWithKey = false, ShowsValues = true)] XRead = 210,
    /// <summary>
    /// Like <see cref="XRead"/>, with the group and the consumer after the keys. For CLAIM, the byte of options is followed by the
    /// minimum idle time in ms (i64), in the same argument.
    /// </summary>
    [Write("xreadgroup", keys: 1, arguments: 5, Variadic = true, StartsWithKey = false, OtherAccess = KeyAccess.Both,
        Needs = WriteNeed.NoValue, NeedsTime = true, Event = KeyEvent.None)]
    XReadGroup = 211,
    /// <summary>
    /// A key, its ID as in XREAD or XREADGROUP, and optionally the group. Returns whether a read would find something (1 or 0), and
    /// the ID that it would read after. The group may be followed by the consumer and the minimum idle time of CLAIM. With that time, a
    /// third result says after how many ms to check again.
    /// </summary>
    [Read("xread peek", keys: 1, arguments: 1, Variadic = true, Command = "xread")] XPeek = 212,
    [Write("xgroup create", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Event = KeyEvent.XGroupCreate)]
    XGroupCreate = 220,
    [Write("xgroup setid", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        Event = KeyEvent.XGroupSetId)]
    XGroupSetId = 221,
    [Write("xgroup destroy", keys: 1, arguments: 1, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.XGroupDestroy)]
    XGroupDestroy = 222,
    [Write("xgroup createconsumer", keys: 1, arguments: 2, Access = KeyAccess.Write, NeedsTime = true,
        Event = KeyEvent.XGroupCreateConsumer)]
    XGroupCreateConsumer = 223,
    [Write("xgroup delconsumer", keys: 1, arguments: 2, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.XGroupDelConsumer)]
    XGroupDelConsumer = 224,
    [Write("xack", keys: 1, arguments: 2, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.None)]
    XAck = 225,
    [Read("xpending", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] XPending = 226,
    [Write("xclaim", keys: 1, arguments: 4, Variadic = true, Needs = WriteNeed.NoValue, NeedsTime = true, Event = KeyEvent.None)]
    XClaim = 227,
    [Write("xautoclaim", keys: 1, arguments: 4, Variadic = true, Needs = WriteNeed.NoValue, NeedsTime = true,
        Event = KeyEvent.None)]
    XAutoClaim = 228,
    [Read("xinfo stream", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] XInfoStream = 230,
    [Read("xinfo groups", keys: 1, arguments: 0)] XInfoGroups = 231,
    [Read("xinfo consumers", keys: 1, arguments: 1)] XInfoConsumers = 232,
    [Write("xdelex", keys: 1, arguments: 3, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.Varies)]
    XDelEx = 233,
    [Write("xackdel", keys: 1, arguments: 4, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.Nothing,
        Event = KeyEvent.Varies)]
    XAckDel = 234,
    [Write("xnack", keys: 1, arguments: 5, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        Event = KeyEvent.None)]
    XNack = 235,
    [Write("xcfgset", keys: 1, arguments: 0, Variadic = true, Access = KeyAccess.Write, Needs = WriteNeed.NoValue,
        Event = KeyEvent.None)]
    XCfgSet = 236,
    [Write("xidmprecord", keys: 1, arguments: 3, Access = KeyAccess.Write, NeedsTime = true, Event = KeyEvent.None)]
    XIdmpRecord = 237,

    // Spaces. These are not Redis commands: SpaceCalls encodes their one argument and decodes their results.
    [SpaceRead("space read", ShowsValues = true)] SpaceRead = 300,
    [SpaceWrite("space txn", NeedsTime = true)] SpaceTxn = 301,
    [SpaceWrite("space delete", Needs = WriteNeed.Nothing, NeedsTime = true)] SpaceDelete = 302,
    [SpaceWrite("space compact", Needs = WriteNeed.Nothing)] SpaceCompact = 303,
    [SpaceWrite("space grant", NeedsTime = true)] SpaceGrant = 304,
    [SpaceWrite("space renew", Needs = WriteNeed.Nothing, NeedsTime = true)] SpaceRenew = 305,
    [SpaceWrite("space revoke", Needs = WriteNeed.Nothing, NeedsTime = true)] SpaceRevoke = 306,
    [SpaceRead("space lease", ShowsValues = true)] SpaceLease = 307,
    [SpaceRead("space leases", ShowsValues = true)] SpaceLeases = 308,
    [SpaceRead("space size")] SpaceSize = 309,
    [SpaceRead("space changes", ShowsValues = true)] SpaceChanges = 310,
    [SpaceWrite("space advance", Needs = WriteNeed.Nothing, NeedsTime = true)] SpaceAdvance = 311,
    [SpaceRead("space unchanged")] SpaceUnchanged = 319,

    // Replacing a space as a whole (SpaceAdminCalls).
    [SpaceWrite("space load", NeedsTime = true)] SpaceLoad = 320,
    [SpaceWrite("space import", NeedsTime = true)] SpaceImport = 321,
    [SpaceWrite("space publish", OtherAccess = KeyAccess.Both, Needs = WriteNeed.Nothing, NeedsTime = true)] SpacePublish = 322,
    [SpaceWrite("space bump", Needs = WriteNeed.Nothing, NeedsTime = true)] SpaceBump = 323,
    [SpaceWrite("space remove", Needs = WriteNeed.Nothing)] SpaceRemove = 324,

    // The alarms that clients have activated in a space.
    [SpaceRead("space alarms")] SpaceAlarms = 330,
    [SpaceWrite("space setalarm", Needs = WriteNeed.Nothing)] SpaceSetAlarm = 331,

    // JSON documents.
    [Read("json.get", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] JsonGet = 400,
    [Read("json.mget", keys: 1, arguments: 1, Variadic = true, ShowsValues = true)] JsonMGet = 401,
    [Read("json.type", keys: 1, arguments: 0, Variadic = true)] JsonType = 402,
    [Read("json.strlen", keys: 1, arguments: 0, Variadic = true)] JsonStrLen = 403,
    [Read("json.arrlen", keys: 1, arguments: 0, Variadic = true)] JsonArrLen = 404,
    [Read("json.arrindex", keys: 1, arguments: 2, Variadic = true)] JsonArrIndex = 405,
    [Read("json.objlen", keys: 1, arguments: 0, Variadic = true)] JsonObjLen = 406,
    [Read("json.objkeys", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] JsonObjKeys = 407,
    [Read("json.resp", keys: 1, arguments: 0, Variadic = true, ShowsValues = true)] JsonResp = 408,
    [Read("json.debug memory", keys: 1, arguments: 0, Variadic = true)] JsonMemory = 409,
    [Write("json.set", keys: 1, arguments: 2, Variadic = true, Event = KeyEvent.Varies)] JsonSet = 420,
    [Write("json.mset", keys: 1, arguments: 2, Variadic = true, OtherAccess = KeyAccess.Both, Event = KeyEvent.Varies)]
    JsonMSet = 421,
    [Write("json.merge", keys: 1, arguments: 2, Variadic = true, Event = KeyEvent.Varies)] JsonMerge = 422,
    [Write("json.del", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    JsonDel = 423,
    [Write("json.clear", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    JsonClear = 424,
    [Write("json.numincrby", keys: 1, arguments: 2, Needs = WriteNeed.NoValue, Event = KeyEvent.Varies)] JsonNumIncrBy = 425,
    [Write("json.nummultby", keys: 1, arguments: 2, Needs = WriteNeed.NoValue, Event = KeyEvent.Varies)] JsonNumMultBy = 426,
    [Write("json.numpowby", keys: 1, arguments: 2, Needs = WriteNeed.NoValue, Event = KeyEvent.Varies)] JsonNumPowBy = 427,
    [Write("json.toggle", keys: 1, arguments: 1, Event = KeyEvent.Varies)] JsonToggle = 428,
    [Write("json.strappend", keys: 1, arguments: 1, Variadic = true, Event = KeyEvent.Varies)] JsonStrAppend = 429,
    [Write("json.arrappend", keys: 1, arguments: 2, Variadic = true, Event = KeyEvent.Varies)] JsonArrAppend = 430,
    [Write("json.arrinsert", keys: 1, arguments: 3, Variadic = true, Event = KeyEvent.Varies)] JsonArrInsert = 431,
    [Write("json.arrpop", keys: 1, arguments: 0, Variadic = true, Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)]
    JsonArrPop = 432,
    [Write("json.arrtrim", keys: 1, arguments: 3, Needs = WriteNeed.Nothing, Event = KeyEvent.Varies)] JsonArrTrim = 433,

    /// <summary>
    /// Replaces the partition's index definitions. The arguments are the conditions and the new definitions. The conditions are the ID
    /// (u64) of those that it must have, and the last move (u32) that it may have taken part in. Either can be absent; the move then
    /// counts as zero. The key is only locked.
    /// </summary>
    [Write("set-indexes", keys: 1, arguments: 2, IsAdmin = true, Needs = WriteNeed.Nothing, Event = KeyEvent.None)]
    SetIndexes = 440,

    /// <summary>
    /// Replaces the partition's site record (docs/adr/0087). The arguments are the conditions and the new record. The conditions are the
    /// highest sequence number (u64) that the old one may have, and the last move (u32) that the partition may have taken part in. The
    /// key is only locked.
    /// </summary>
    [Write("set-site", keys: 1, arguments: 2, Command = "standby", IsAdmin = true, Needs = WriteNeed.Nothing, Event = KeyEvent.None,
        Level = FeatureLevels.Standby)]
    SetSite = 441,

    /// <summary>The site record of the key's partition, which is empty if it has none.</summary>
    [Read("read-site", keys: 1, arguments: 0, Command = "standby", Level = FeatureLevels.Standby)] ReadSite = 442,
}
