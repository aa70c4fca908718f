namespace Holdfast.Api;

/// <summary>
/// What a call does: each carries out the command of Redis of that name, with its arguments in their order, but keys first. The numbers are
/// on the wire and in the log: never change or reuse one.
/// </summary>
public enum Function : ushort
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>GETRANGE key start end.</summary>
    GetRange = 1,

    /// <summary>SETRANGE key offset value.</summary>
    SetRange = 2,

    /// <summary>INCRBYFLOAT key increment.</summary>
    IncrByFloat = 3,

    /// <summary>LCS key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN].</summary>
    Lcs = 4,

    /// <summary>OBJECT ENCODING key.</summary>
    ObjectEncoding = 5,

    /// <summary>MEMORY USAGE key [SAMPLES count].</summary>
    MemoryUsage = 6,

    /// <summary>GETBIT key offset.</summary>
    GetBit = 10,

    /// <summary>SETBIT key offset value.</summary>
    SetBit = 11,

    /// <summary>BITCOUNT key [start end [unit]].</summary>
    BitCount = 12,

    /// <summary>BITPOS key bit [start [end [unit]]].</summary>
    BitPos = 13,

    /// <summary>BITOP, its destination first, then its sources and the operation.</summary>
    BitOp = 14,

    /// <summary>BITFIELD key and its operations.</summary>
    BitField = 15,

    /// <summary>BITFIELD_RO key and its operations.</summary>
    BitFieldReadOnly = 16,

    /// <summary>MSETNX, its keys first, then a value for each.</summary>
    MSetNx = 17,

    /// <summary>HSET.</summary>
    HSet = 20,
    /// <summary>HMSET.</summary>
    HMSet = 21,
    /// <summary>HSETNX.</summary>
    HSetNx = 22,
    /// <summary>HGET.</summary>
    HGet = 23,
    /// <summary>HMGET.</summary>
    HMGet = 24,
    /// <summary>HGETALL.</summary>
    HGetAll = 25,
    /// <summary>HKEYS.</summary>
    HKeys = 26,
    /// <summary>HVALS.</summary>
    HVals = 27,
    /// <summary>HLEN.</summary>
    HLen = 28,
    /// <summary>HEXISTS.</summary>
    HExists = 29,
    /// <summary>HSTRLEN.</summary>
    HStrLen = 30,
    /// <summary>HDEL.</summary>
    HDel = 31,
    /// <summary>HINCRBY.</summary>
    HIncrBy = 32,
    /// <summary>HINCRBYFLOAT.</summary>
    HIncrByFloat = 33,

    /// <summary>HRANDFIELD, a seed behind its key.</summary>
    HRandField = 34,

    /// <summary>HSCAN.</summary>
    HScan = 35,
    /// <summary>LPUSH.</summary>
    LPush = 40,
    /// <summary>RPUSH.</summary>
    RPush = 41,
    /// <summary>LPUSHX.</summary>
    LPushX = 42,
    /// <summary>RPUSHX.</summary>
    RPushX = 43,
    /// <summary>LPOP.</summary>
    LPop = 44,
    /// <summary>RPOP.</summary>
    RPop = 45,
    /// <summary>LLEN.</summary>
    LLen = 46,
    /// <summary>LINDEX.</summary>
    LIndex = 47,
    /// <summary>LSET.</summary>
    LSet = 48,
    /// <summary>LINSERT.</summary>
    LInsert = 49,
    /// <summary>LRANGE.</summary>
    LRange = 50,
    /// <summary>LTRIM.</summary>
    LTrim = 51,
    /// <summary>LREM.</summary>
    LRem = 52,
    /// <summary>LPOS.</summary>
    LPos = 53,
    /// <summary>LMOVE.</summary>
    LMove = 54,

    /// <summary>LMPOP, its keys first.</summary>
    LMPop = 55,

    /// <summary>SADD.</summary>
    SAdd = 60,
    /// <summary>SREM.</summary>
    SRem = 61,
    /// <summary>SCARD.</summary>
    SCard = 62,
    /// <summary>SISMEMBER.</summary>
    SIsMember = 63,
    /// <summary>SMISMEMBER.</summary>
    SMIsMember = 64,
    /// <summary>SMEMBERS.</summary>
    SMembers = 65,
    /// <summary>SMOVE.</summary>
    SMove = 66,

    /// <summary>SPOP, a seed behind its key.</summary>
    SPop = 67,

    /// <summary>SRANDMEMBER, a seed behind its key.</summary>
    SRandMember = 68,

    /// <summary>SSCAN.</summary>
    SScan = 69,
    /// <summary>SINTER.</summary>
    SInter = 70,

    /// <summary>SINTERCARD, its keys first.</summary>
    SInterCard = 71,

    /// <summary>SINTERSTORE.</summary>
    SInterStore = 72,
    /// <summary>SUNION.</summary>
    SUnion = 73,
    /// <summary>SUNIONSTORE.</summary>
    SUnionStore = 74,
    /// <summary>SDIFF.</summary>
    SDiff = 75,
    /// <summary>SDIFFSTORE.</summary>
    SDiffStore = 76,
    /// <summary>ZADD.</summary>
    ZAdd = 80,
    /// <summary>ZINCRBY.</summary>
    ZIncrBy = 81,
    /// <summary>ZREM.</summary>
    ZRem = 82,
    /// <summary>ZCARD.</summary>
    ZCard = 83,
    /// <summary>ZSCORE.</summary>
    ZScore = 84,
    /// <summary>ZMSCORE.</summary>
    ZMScore = 85,
    /// <summary>ZRANK.</summary>
    ZRank = 86,
    /// <summary>ZREVRANK.</summary>
    ZRevRank = 87,
    /// <summary>ZPOPMIN.</summary>
    ZPopMin = 88,
    /// <summary>ZPOPMAX.</summary>
    ZPopMax = 89,

    /// <summary>ZMPOP, its keys first.</summary>
    ZMPop = 90,

    /// <summary>ZRANDMEMBER, a seed behind its key.</summary>
    ZRandMember = 91,

    /// <summary>ZSCAN.</summary>
    ZScan = 92,
    /// <summary>ZRANGE.</summary>
    ZRange = 93,
    /// <summary>ZREVRANGE.</summary>
    ZRevRange = 94,
    /// <summary>ZRANGEBYSCORE.</summary>
    ZRangeByScore = 95,
    /// <summary>ZREVRANGEBYSCORE.</summary>
    ZRevRangeByScore = 96,
    /// <summary>ZRANGEBYLEX.</summary>
    ZRangeByLex = 97,
    /// <summary>ZREVRANGEBYLEX.</summary>
    ZRevRangeByLex = 98,
    /// <summary>ZRANGESTORE.</summary>
    ZRangeStore = 99,
    /// <summary>ZCOUNT.</summary>
    ZCount = 100,
    /// <summary>ZLEXCOUNT.</summary>
    ZLexCount = 101,
    /// <summary>ZREMRANGEBYRANK.</summary>
    ZRemRangeByRank = 102,
    /// <summary>ZREMRANGEBYSCORE.</summary>
    ZRemRangeByScore = 103,
    /// <summary>ZREMRANGEBYLEX.</summary>
    ZRemRangeByLex = 104,

    /// <summary>ZUNION, its keys first.</summary>
    ZUnion = 105,

    /// <summary>ZINTER, its keys first.</summary>
    ZInter = 106,

    /// <summary>ZDIFF, its keys first.</summary>
    ZDiff = 107,

    /// <summary>ZUNIONSTORE, its keys first.</summary>
    ZUnionStore = 108,

    /// <summary>ZINTERSTORE, its keys first.</summary>
    ZInterStore = 109,

    /// <summary>ZDIFFSTORE, its keys first.</summary>
    ZDiffStore = 110,

    /// <summary>ZINTERCARD, its keys first.</summary>
    ZInterCard = 111,

    /// <summary>GEOADD.</summary>
    GeoAdd = 120,
    /// <summary>GEODIST.</summary>
    GeoDist = 121,
    /// <summary>GEOHASH.</summary>
    GeoHash = 122,
    /// <summary>GEOPOS.</summary>
    GeoPos = 123,
    /// <summary>GEOSEARCH.</summary>
    GeoSearch = 124,
    /// <summary>GEOSEARCHSTORE.</summary>
    GeoSearchStore = 125,

    /// <summary>GEORADIUS without STORE.</summary>
    GeoRadius = 126,

    /// <summary>GEORADIUS with STORE or STOREDIST: the key, the destination, and all arguments as they came.</summary>
    GeoRadiusStore = 127,

    /// <summary>GEORADIUSBYMEMBER without STORE.</summary>
    GeoRadiusByMember = 128,

    /// <summary>As <see cref="GeoRadiusStore"/>, GEORADIUSBYMEMBER.</summary>
    GeoRadiusByMemberStore = 129,

    /// <summary>PFADD.</summary>
    PfAdd = 140,
    /// <summary>PFCOUNT.</summary>
    PfCount = 141,
    /// <summary>PFMERGE.</summary>
    PfMerge = 142,

    /// <summary>SORT without patterns of other keys, and without STORE.</summary>
    Sort = 150,

    /// <summary>SORT with STORE: the key, the destination, and all arguments as they came.</summary>
    SortStore = 151,

    /// <summary>RESTORE: a key, its content as <see cref="Describe"/> gives it, a time in ms (u64; zero: it lasts), and flags (u8; 1: replaces what is there, 2: the time counts from now).</summary>
    Restore = 152,

    /// <summary>What a key holds, as bytes from which <see cref="Edit"/> makes it again: its type (u8), then a string's bytes, or an <see cref="EditLog"/>.</summary>
    Describe = 180,

    /// <summary>A key, an <see cref="EditLog"/>, and when the key is to expire (u64, in ms since the Unix epoch; zero: never; empty: as before).</summary>
    Edit = 181,

    /// <summary>
    /// A key, who wants it as a lock (<see cref="LockHolder"/>), and for how many ms (u64). The result is its token when it was free, or is the holder's already, which then keeps it
    /// for that long; else the <see cref="LockValue"/> of who has it, or null when the key holds something else.
    /// </summary>
    Lock = 190,

    /// <summary>A lock's key, its token (u64), and for how many ms it is kept from now on (u64). The result is as that of <see cref="Lock"/>, but null also when nobody has it.</summary>
    Renew = 191,

    /// <summary>A lock's key and its token (u64): the key goes. The result is as that of <see cref="Renew"/>.</summary>
    Unlock = 192,

    /// <summary>A lock's key and its token (u64): fails the batch that it stands in unless the lock is held with that token.</summary>
    Fence = 193,

    /// <summary>XADD.</summary>
    XAdd = 200,
    /// <summary>XRANGE.</summary>
    XRange = 201,
    /// <summary>XREVRANGE.</summary>
    XRevRange = 202,
    /// <summary>XLEN.</summary>
    XLen = 203,
    /// <summary>XDEL.</summary>
    XDel = 204,

    /// <summary>XTRIM, as far as one call goes.</summary>
    XTrim = 205,

    /// <summary>As <see cref="XTrim"/>, but the count is negative when another call has more to remove.</summary>
    XTrimStep = 206,

    /// <summary>XSETID.</summary>
    XSetId = 207,

    /// <summary>The keys, COUNT (0: none), <see cref="StreamReadOptions"/>, and an ID for each key. The result is an array of keys with their entries, or none.</summary>
    XRead = 210,

    /// <summary>As <see cref="XRead"/>, with the group and the consumer behind the keys.</summary>
    XReadGroup = 211,

    /// <summary>A key, its ID as XREAD or XREADGROUP have it, and the group if any. The result is whether a read would find something (1 or 0), and the ID that it would read after.</summary>
    XPeek = 212,

    /// <summary>XGROUP CREATE.</summary>
    XGroupCreate = 220,
    /// <summary>XGROUP SETID.</summary>
    XGroupSetId = 221,
    /// <summary>XGROUP DESTROY.</summary>
    XGroupDestroy = 222,
    /// <summary>XGROUP CREATECONSUMER.</summary>
    XGroupCreateConsumer = 223,
    /// <summary>XGROUP DELCONSUMER.</summary>
    XGroupDelConsumer = 224,
    /// <summary>XACK.</summary>
    XAck = 225,
    /// <summary>XPENDING.</summary>
    XPending = 226,
    /// <summary>XCLAIM.</summary>
    XClaim = 227,
    /// <summary>XAUTOCLAIM.</summary>
    XAutoClaim = 228,
    /// <summary>XINFO STREAM.</summary>
    XInfoStream = 230,
    /// <summary>XINFO GROUPS.</summary>
    XInfoGroups = 231,
    /// <summary>XINFO CONSUMERS.</summary>
    XInfoConsumers = 232,
}
