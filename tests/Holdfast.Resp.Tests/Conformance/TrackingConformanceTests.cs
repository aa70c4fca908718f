namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Clients that cache keys get the same bytes as from a real Redis 7.0.</summary>
public sealed class TrackingConformanceTests
{
    private const string On = "a: CLIENT TRACKING ON";
    private const string Off = "a: CLIENT TRACKING OFF";
    private const string Info = "a: CLIENT TRACKINGINFO";

    private static readonly string[] Options =
    [
        $"{On} x", $"{On} PREFIX", $"{On} PREFIX p", $"{On} REDIRECT", $"{On} REDIRECT x", $"{On} REDIRECT 0", $"{On} REDIRECT 999", $"{On} REDIRECT #a REDIRECT #a", $"{Off} BCAST", $"{Off} x",
        $"{On} BCAST OPTIN", $"{On} OPTIN OPTOUT", $"{On} BCAST PREFIX ab PREFIX a", Info,
        On, Info, "a: CLIENT GETREDIR", $"{On} BCAST", "a: CLIENT CACHING YES", "a: CLIENT CACHING NO", "a: CLIENT CACHING x",
        $"{On} OPTIN NOLOOP", "a: CLIENT CACHING YES", Info, "a: PING", Info, $"{On} OPTOUT", On, $"{On} OPTOUT", "a: CLIENT CACHING NO", Info, Off,
        $"{On} BCAST PREFIX b PREFIX ab", $"{On} BCAST PREFIX a", $"{On} BCAST PREFIX b", $"{On} BCAST PREFIX c NOLOOP", Info, On, Off, $"{On} BCAST", Info, "a: RESET", Info,
        "a: CONFIG GET tracking-table-max-keys", "a: CONFIG SET tracking-table-max-keys -1",
    ];

    private static readonly string[] Reads =
    [
        On, "a: GET k", "b: SET k 1", "b: SET k 2", "a: GET k", "a: SET k 3 NX", "a: DEL none", "a: INCR k", "a: INCR k", "a: MGET k{t} j{t}", "b: MSET j{t} 1 k{t} 1",
        "a: EXISTS k", "b: EXPIRE k 100", "a: TTL k", "b: PERSIST k", "a: GETEX k", "b: DEL k", "a: GET k", "b: DEL k", "b: SELECT 3", "b: SET k 1", "b: DEL k", "b: SELECT 0",
        "a: HGETALL h", "b: HSET h f 1", "a: HGET h f", "b: HDEL h none", "a: HDEL h f", "a: LRANGE l 0 -1", "b: RPUSH l 1", "a: LLEN l", "b: RENAME l m", "a: SINTER s u", "b: SADD u 1",
        "a: SMEMBERS u", "a: SUNIONSTORE s u", "a: ZSCORE z m", "b: ZADD z 1 m", "a: SELECT 2", "a: GET d", "a: SET d 1", "a: GET d", "a: MOVE d 0", "a: SELECT 0",
        "a: MULTI", "a: GET k", "b: SET k 1", "a: GET j", "a: EXEC", "b: SET k 2", "a: MULTI", "a: INCR j", "a: GET k", "a: EXEC", "b: DEL k", "a: MULTI", "a: GET k", "a: DISCARD", "b: SET k 1",
        "a: EVAL \"return 1\" 1 k", "b: SET k 2", "a: EVAL \"return redis.call('GET', KEYS[1])\" 2 k j", "b: SET j 1", "a: EVAL \"return redis.call('INCR', KEYS[1])\" 1 k",
        "a: GET k", "b: FLUSHALL", "b: SET k 1", "a: GET k", "a: FLUSHALL", "a: GET k", "a: CLIENT REPLY OFF", "b: SET k 1", "a: CLIENT REPLY ON",
        "a: LLEN to", "a: BLMOVE from to LEFT LEFT 0", "b: RPUSH from 1", "a: GET k", "a: BLPOP from 0", "b: SET k 2", "b: RPUSH from 1", "a: GET k", Off, "b: SET k 3", "",
        $"{On} OPTIN", "a: GET k", "b: SET k 1", "a: CLIENT CACHING YES", "a: GET k", "a: GET j", "b: SET j 1", "b: SET k 2",
        "a: CLIENT CACHING YES", "a: MULTI", "a: PTTL k", "a: GET j", "a: EXEC", "a: GET i", "b: SET i 1", "b: SET j 2", "b: SET k 1", "",
        $"{On} OPTOUT", "a: CLIENT CACHING NO", "a: GET k", "a: GET j", "b: SET k 1", "b: SET j 1", "",
        $"{On} NOLOOP", "a: MGET k j i", "a: HLEN h", "a: SET k 1", "a: HSET h f 1", "a: MSET i 1 other 1", "b: SET j 1", "a: HLEN h", "a: HDEL h none", "b: HSET h g 1",
    ];

    private static readonly string[] Broadcasts =
    [
        $"{On} BCAST PREFIX a: PREFIX b:", "b: SET a:1 1", "b: SET c:1 1", "b: MSET b:2{t} 1 b:1{t} 1 c:{t} 1", "a: INCR a:1", "a: MSET a:2 1 a:3 1 a:4 1 a:5 1", "a: SET a:1 1 NX",
        "a: MULTI", "a: INCR a:1", "a: INCR b:1", "a: INCR a:1", "a: EXEC", "b: SELECT 1", "b: SET a:1 1", "b: FLUSHALL", "",
        $"{On} BCAST NOLOOP", "a: SET k 1", "a: SADD s 1", "a: MSET a 1 b 2 c 3", "b: SET k 2", "a: DEL k", "b: SADD s 2", "a: SADD s 2",
    ];

    private static readonly string[] Redirects =
    [
        "c: PING", $"{On} REDIRECT #c", "a: GET k", "b: SET k 1", "c: SUBSCRIBE __redis__:invalidate", "a: GET k", "b: SET k 2", "a: GET k", "a: SET k 3",
        "b: CLIENT TRACKING ON BCAST REDIRECT #c", "a: SET j 1", "b: CLIENT TRACKING OFF",
    ];

    [RedisFact]
    public void Tracking_in_resp3_gets_what_redis_sends() => Conversation.Compare(["a"], [.. Options, "", .. Reads, "", .. Broadcasts, "", .. Redirects]);

    [RedisFact]
    public void Tracking_in_resp2_gets_what_redis_sends() => Conversation.Compare([], [.. Options, "", .. Redirects, "b: FLUSHALL", "", On, "a: GET k", "b: SET k 1"]);
}
