namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Several clients that listen and speak get the same bytes as from a real Redis 7.0.</summary>
public sealed class PubSubConformanceTests
{
    private static readonly string[] Talks =
    [
        "a: SUBSCRIBE news weather news", "b: PUBLISH news 1", "b: PUBLISH none 1", "a: PING", "a: PING x", "a: PING x y", "a: GET k", "a: NONSENSE", "a: MULTI", "a: HELLO 3",
        "a: PUBLISH news x", "a: CLIENT INFO", "a: SUBSCRIBE", "a: UNSUBSCRIBE weather", "b: PUBLISH weather x", "a: UNSUBSCRIBE never", "a: UNSUBSCRIBE", "a: GET k", "a: UNSUBSCRIBE",
        "a: UNSUBSCRIBE x y", "a: PUNSUBSCRIBE", "a: SUNSUBSCRIBE", "",
        "a: PSUBSCRIBE n*", "a: SUBSCRIBE news", "b: PUBLISH news both", "b: PUBLISH nest one", "b: SPUBLISH news none", "a: PUNSUBSCRIBE n*", "b: PUBLISH nest none",
        "a: SSUBSCRIBE news", "b: PUBLISH news 1", "b: SPUBLISH news 2", "a: SUNSUBSCRIBE", "a: GET k", "a: UNSUBSCRIBE", "a: GET k", "",
        "b: PUBSUB", "b: PUBSUB FOO", "b: PUBSUB CHANNELS", "b: PUBSUB CHANNELS a b", "b: PUBSUB NUMSUB", "b: PUBSUB NUMSUB x x", "b: PUBSUB NUMPAT", "b: PUBSUB NUMPAT x", "b: PUBSUB SHARDCHANNELS x y",
        "a: SUBSCRIBE x", "b: SUBSCRIBE x", "c: PUBSUB CHANNELS", "c: PUBSUB CHANNELS y*", "c: PUBSUB NUMSUB x y x", "a: PSUBSCRIBE a", "b: PSUBSCRIBE a b", "c: PUBSUB NUMPAT",
        "c: PUBSUB SHARDNUMSUB x", "a: SSUBSCRIBE x", "c: PUBSUB SHARDNUMSUB x", "c: PUBSUB SHARDCHANNELS", "c: PUBLISH x y", "",
        "a: MULTI", "a: SUBSCRIBE x", "a: GET k", "a: EXEC", "a: GET k", "b: PUBLISH x 2", "a: RESET", "b: PUBLISH x 3", "a: GET k", "",
        "a: SUBSCRIBE x", "b: MULTI", "b: SET k v", "b: PUBLISH x 1", "b: GET k", "b: PUBLISH x 2", "b: PUBSUB NUMSUB x", "b: EXEC", "b: DEL k", "",
        "a: SUBSCRIBE x", "b: WATCH k", "c: SET k v", "b: MULTI", "b: PUBLISH x 1", "b: EXEC", "b: MULTI", "b: PUBLISH x", "b: EXEC", "b: MULTI", "b: PUBLISH x 1", "b: DISCARD", "c: DEL k", "",
        "a: MULTI", "a: SUBSCRIBE x", "a: PSUBSCRIBE y", "a: UNSUBSCRIBE x", "a: SSUBSCRIBE x", "a: EXEC", "b: PUBLISH y 1", "a: QUIT", "b: PUBLISH y 2",
    ];

    // What only a client of RESP3 can do. It doesn't publish to itself, because Redis 7.0 sends that message before the reply.
    private static readonly string[] OfResp3 =
    [
        "a: SUBSCRIBE x", "b: PUBLISH x one", "a: GET k", "a: SET k v", "a: INCR k", "a: DEL k", "a: PSUBSCRIBE *",
        "b: PUBLISH x twice", "a: PING", "a: PING x", "a: UNSUBSCRIBE", "a: PUNSUBSCRIBE", "",
        "a: CLIENT REPLY OFF", "a: SUBSCRIBE x", "a: PUBLISH x 1", "a: PING", "a: CLIENT REPLY ON", "a: UNSUBSCRIBE", "",
        "a: SUBSCRIBE x", "a: HELLO 2 SETNAME me", "b: PUBLISH x 1", "a: GET k",
    ];

    [RedisFact]
    public void Who_listens_in_resp2_gets_what_redis_sends() => Conversation.Compare([], Talks);

    [RedisFact]
    public void Who_listens_in_resp3_gets_what_redis_sends() => Conversation.Compare(["a", "b", "c"], [.. Talks.Where(line => line is not ("a: HELLO 3" or "a: RESET" or "a: CLIENT INFO")), "", .. OfResp3]);
}
