using System.Text;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Requests;

/// <summary>What each role may ask over the native protocol. An operation or function that is added must be added here, so that somebody decides who gets it.</summary>
public sealed class RoleTests : IAccessClock, IAccessLog
{
    private const string Rights = """
        absent: reader writer admin
        append: writer admin
        await-absence: reader writer admin
        await: writer admin
        batch: reader writer admin stranger
        bitcount: reader writer admin
        bitfield: writer admin
        bitfield_ro: reader writer admin
        bitop: writer admin
        bitpos: reader writer admin
        broadcast: admin
        changes: reader writer admin
        check: reader writer admin
        clear: writer admin
        copy: writer admin
        count-range: reader writer admin
        count: reader writer admin
        cut: reader writer admin
        deadline: reader writer admin
        decide: admin
        del: writer admin
        delete: writer admin
        delex: writer admin
        delifeq: writer admin
        describe: reader writer admin
        digest: reader writer admin
        draft: admin
        drop-parcel: admin
        edit: writer admin
        effects: admin
        end-cut: reader writer admin
        exists: reader writer admin
        expire: writer admin
        fence: reader writer admin
        finish: admin
        flush: writer admin
        geoadd: writer admin
        geodist: reader writer admin
        geohash: reader writer admin
        geopos: reader writer admin
        georadius store: writer admin
        georadius: reader writer admin
        georadiusbymember store: writer admin
        georadiusbymember: reader writer admin
        geosearch: reader writer admin
        geosearchstore: writer admin
        get: reader writer admin
        getbit: reader writer admin
        getrange: reader writer admin
        give-slots: admin
        hdel: writer admin
        hexists: reader writer admin
        hexpire: writer admin
        hexpireat: writer admin
        hexpiretime: reader writer admin
        hget: reader writer admin
        hgetall: reader writer admin
        hgetdel: writer admin
        hgetex: writer admin
        hincrby: writer admin
        hincrbyfloat: writer admin
        hkeys: reader writer admin
        hlen: reader writer admin
        hmget: reader writer admin
        hmset: writer admin
        hpersist: writer admin
        hpexpire: writer admin
        hpexpireat: writer admin
        hpexpiretime: reader writer admin
        hpttl: reader writer admin
        hrandfield: reader writer admin
        hscan: reader writer admin
        hset: writer admin
        hsetex: writer admin
        hsetnx: writer admin
        hstrlen: reader writer admin
        httl: reader writer admin
        hvals: reader writer admin
        incrbyfloat: writer admin
        increment: writer admin
        increx: writer admin
        json.arrappend: writer admin
        json.arrindex: reader writer admin
        json.arrinsert: writer admin
        json.arrlen: reader writer admin
        json.arrpop: writer admin
        json.arrtrim: writer admin
        json.clear: writer admin
        json.debug memory: reader writer admin
        json.del: writer admin
        json.get: reader writer admin
        json.merge: writer admin
        json.mget: reader writer admin
        json.mset: writer admin
        json.numincrby: writer admin
        json.nummultby: writer admin
        json.numpowby: writer admin
        json.objkeys: reader writer admin
        json.objlen: reader writer admin
        json.resp: reader writer admin
        json.set: writer admin
        json.strappend: writer admin
        json.strlen: reader writer admin
        json.toggle: writer admin
        json.type: reader writer admin
        layout: reader writer admin
        lcs: reader writer admin
        lindex: reader writer admin
        linsert: writer admin
        list: reader writer admin
        listeners: admin
        listing: admin
        llen: reader writer admin
        lmove: writer admin
        lmpop: writer admin
        lock-keys: admin
        lock: writer admin
        log-in: reader writer admin
        lpop: writer admin
        lpos: reader writer admin
        lpush: writer admin
        lpushx: writer admin
        lrange: reader writer admin
        lrem: writer admin
        lset: writer admin
        ltrim: writer admin
        mark-absent: reader writer admin
        measure: reader writer admin
        memory usage: reader writer admin
        mget: reader writer admin
        move: admin
        mset: writer admin
        msetex: writer admin
        msetnx: writer admin
        notify: writer admin
        object encoding: reader writer admin
        pfadd: writer admin
        pfcount: reader writer admin
        pfmerge: writer admin
        place: admin
        prepare: admin
        probe: admin
        publish: writer admin
        put: writer admin
        raise-revision: admin
        read-batch: admin
        read-index: admin
        read-site: admin
        release-results: admin
        rename: writer admin
        renew: writer admin
        resolve: admin
        restore: writer admin
        rpop: writer admin
        rpush: writer admin
        rpushx: writer admin
        sadd: writer admin
        scan: reader writer admin
        scard: reader writer admin
        script: admin
        sdiff: reader writer admin
        sdiffstore: writer admin
        search: admin
        set if: writer admin
        set-indexes: admin
        set-libraries: admin
        set-setting: admin
        set-site: admin
        set-user: admin
        setbit: writer admin
        setrange: writer admin
        shift: writer admin
        sinter: reader writer admin
        sintercard: reader writer admin
        sinterstore: writer admin
        sismember: reader writer admin
        smembers: reader writer admin
        smismember: reader writer admin
        smove: writer admin
        sort store: writer admin
        sort: reader writer admin
        space advance: admin
        space alarms: admin
        space bump: admin
        space changes: admin
        space compact: admin
        space delete: admin
        space grant: admin
        space import: admin
        space lease: admin
        space leases: admin
        space load: admin
        space publish: admin
        space read: admin
        space remove: admin
        space renew: admin
        space revoke: admin
        space setalarm: admin
        space size: admin
        space txn: admin
        space unchanged: admin
        spop: writer admin
        srandmember: reader writer admin
        srem: writer admin
        sscan: reader writer admin
        subscribe: reader writer admin
        sunion: reader writer admin
        sunionstore: writer admin
        take-slots: admin
        touch: reader writer admin
        unlock: writer admin
        unsubscribe: reader writer admin
        xack: writer admin
        xackdel: writer admin
        xadd: writer admin
        xautoclaim: writer admin
        xcfgset: writer admin
        xclaim: writer admin
        xdel: writer admin
        xdelex: writer admin
        xgroup create: writer admin
        xgroup createconsumer: writer admin
        xgroup delconsumer: writer admin
        xgroup destroy: writer admin
        xgroup setid: writer admin
        xidmprecord: writer admin
        xinfo consumers: reader writer admin
        xinfo groups: reader writer admin
        xinfo stream: reader writer admin
        xlen: reader writer admin
        xnack: writer admin
        xpending: reader writer admin
        xrange: reader writer admin
        xread peek: reader writer admin
        xread: reader writer admin
        xreadgroup: writer admin
        xrevrange: reader writer admin
        xsetid: writer admin
        xtrim step: writer admin
        xtrim: writer admin
        zadd: writer admin
        zcard: reader writer admin
        zcount: reader writer admin
        zdiff: reader writer admin
        zdiffstore: writer admin
        zincrby: writer admin
        zinter: reader writer admin
        zintercard: reader writer admin
        zinterstore: writer admin
        zlexcount: reader writer admin
        zmpop: writer admin
        zmscore: reader writer admin
        zpopmax: writer admin
        zpopmin: writer admin
        zrandmember: reader writer admin
        zrange: reader writer admin
        zrangebylex: reader writer admin
        zrangebyscore: reader writer admin
        zrangestore: writer admin
        zrank withscore: reader writer admin
        zrank: reader writer admin
        zrem: writer admin
        zremrangebylex: writer admin
        zremrangebyrank: writer admin
        zremrangebyscore: writer admin
        zrevrange: reader writer admin
        zrevrangebylex: reader writer admin
        zrevrangebyscore: reader writer admin
        zrevrank withscore: reader writer admin
        zrevrank: reader writer admin
        zscan: reader writer admin
        zscore: reader writer admin
        zunion: reader writer admin
        zunionstore: writer admin
        """;

    private static readonly string[] Names = ["reader", "writer", "admin", "stranger"];

    public long UnixMs => 0;

    public long MonotonicMs => 0;

    void IAccessLog.Note(AccessEvent happened)
    {
        // What is told is for others to test.
    }

    [Fact]
    public void Each_role_may_ask_what_is_listed_for_it()
    {
        IEnumerable<string> operations = Enum.GetValues<Operation>()
            .Where(operation => operation is not (Operation.Call or Operation.Query))
            .Select(operation => Describe(operation.Row().Name, new Request { Operation = operation, Key = "a"u8, Value = ValueOf(operation) }));
        IEnumerable<string> functions = FunctionTable.All.Select(function => Describe(function.Row().Name, CallOf(function)));
        Assert.Equal(Rights.ReplaceLineEndings("\n"), string.Join('\n', operations.Concat(functions).Order(StringComparer.Ordinal)));
    }

    private string Describe(string name, in Request request)
    {
        var text = new StringBuilder(name + ":");
        foreach (string role in Names)
        {
            string[] words = role == "stranger" ? ["on"] : [.. Roles.Find(role, [])!];
            User user = UserWords.Apply(new User(User.DefaultName) { NeedsNoSecret = true }, words).User!;
            var access = new AccessControl(() => new UserDirectory(1, [user], default), this, this);
            text.Append(RequestRights.Refuse(access.Begin(new Caller("", true, "native")), request, 0) is null ? " " + role : "");
        }

        return text.ToString();
    }

    private static ReadOnlySpan<byte> ValueOf(Operation operation) => operation == Operation.CountRange ? CountedKeys.Write("b"u8, []) : "b"u8;

    private static Request CallOf(Function function)
    {
        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf("a"u8)];
        new CallBodyWriter(body, function, keys: 1, arguments: 1).Add("a"u8);
        return new Request { Operation = function.Operation(), Key = "a"u8, Value = body };
    }
}
