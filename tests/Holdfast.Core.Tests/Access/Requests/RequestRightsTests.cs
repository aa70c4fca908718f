using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access.Tests.Requests;

public sealed class RequestRightsTests : IAccessClock, IAccessLog
{
    private readonly AccessControl _access;
    private User _user = User.Open;

    public RequestRightsTests() => _access = new AccessControl(() => new UserDirectory(1, [_user], default), this, this);

    public long UnixMs => 0;

    public long MonotonicMs => 0;

    void IAccessLog.Note(AccessEvent happened)
    {
        // What is told is for others to test.
    }

    [Theory]
    [InlineData(Operation.Get, "app/x", "", true)]
    [InlineData(Operation.Get, "other", "", false)]
    [InlineData(Operation.Put, "app/x", "", false)]
    [InlineData(Operation.Append, "app/x", "", true)]
    [InlineData(Operation.Delete, "app/x", "", true)]
    [InlineData(Operation.Clear, "app/", "app0", true)]
    [InlineData(Operation.Clear, "app/", "", false)]
    [InlineData(Operation.Flush, "", "", false)]
    [InlineData(Operation.List, "", "", true)]
    [InlineData(Operation.Count, "", "", true)]
    [InlineData(Operation.Place, "", "", false)]
    [InlineData(Operation.SetUser, "", "", false)]
    [InlineData(Operation.Publish, "news:1", "", true)]
    [InlineData(Operation.Publish, "other", "", false)]
    public void A_request_needs_its_command_and_its_keys(Operation operation, string key, string value, bool allowed)
    {
        Become("on ~app/* &news:* +@read +@write +publish -set");
        var request = new Request { Operation = operation, Key = Bytes(key), Value = Bytes(value) };
        Assert.Equal(allowed ? null : FaultCode.Forbidden, Refuse(request)?.Code);
    }

    [Fact]
    public void A_write_that_shows_the_old_value_needs_to_read()
    {
        Become("on %W~* +@all");
        Assert.Null(Refuse(new Request { Operation = Operation.Delete, Key = "a"u8 }));
        Assert.NotNull(Refuse(new Request { Operation = Operation.Delete, Key = "a"u8, Flags = RequestFlags.ReturnOld }));
    }

    [Fact]
    public void All_operations_of_a_batch_must_be_allowed()
    {
        Become("on ~app/* +@all -incrby");
        Assert.Null(Refuse(Batch(new Request { Operation = Operation.Put, Key = "app/a"u8 }, "app/b")));
        Assert.NotNull(Refuse(Batch(new Request { Operation = Operation.Put, Key = "app/a"u8 }, "other")));
        Assert.NotNull(Refuse(Batch(new Request { Operation = Operation.Increment, Key = "app/a"u8 }, "app/b")));
    }

    [Fact]
    public void One_selector_must_allow_a_request_with_all_its_keys()
    {
        Become("on ~a* +get (~b* +set +bitop) (~c* +bitop)");
        Assert.Null(Refuse(new Request { Operation = Operation.Put, Key = "b"u8 }));
        Assert.NotNull(Refuse(new Request { Operation = Operation.Put, Key = "a"u8 }));
        Assert.NotNull(Refuse(new Request { Operation = Operation.Get, Key = "b"u8 }));
        Assert.Null(Refuse(BitOp("c1", "c2")));
        Assert.NotNull(Refuse(BitOp("b1", "c2")));
    }

    [Fact]
    public void A_listing_shows_only_the_keys_of_selectors_that_allow_all_its_commands()
    {
        Become("on ~a +scan (~b +@read) (~c +@read -get) (~d +get) (%W~e +@all)");
        string Listed(RequiredCommands listing) =>
            string.Concat("a b c d e".Split(' ').Where(key => _user.Permissions.MayList(listing, Bytes(key))));
        Assert.Equal("abc", Listed(RequestCommands.ListNames));
        Assert.Equal("b", Listed(RequestCommands.ListValues()));
        Assert.Equal("b", Listed(RequestCommands.Watch()));
    }

    [Fact]
    public void Every_operation_and_function_equals_Redis_commands_or_is_for_administrators()
    {
        IEnumerable<RequiredCommands?> all = Enum.GetValues<Operation>()
            .Where(operation => operation is not (Operation.Batch or Operation.Call or Operation.Query))
            .Select(RequestCommands.Of).Concat(FunctionTable.All.Select(RequestCommands.Of));
        Become("on ~* &* +@all -@admin");
        Assert.All(all.OfType<RequiredCommands>(), commands => Assert.True(
            commands.Names.All(name => CommandWord.Of(name).Categories != CommandCategories.None)
                || commands.FindMissing(_user.Permissions) is not null,
            string.Join(' ', commands.Names)));
    }

    [Theory]
    [InlineData("+@all -@dangerous", Operation.Flush, RequestFlags.None, false)]
    [InlineData("+@all -@string", Operation.Get, RequestFlags.None, false)]
    [InlineData("+@string", Operation.Put, RequestFlags.None, true)]
    [InlineData("+@all -@keyspace", Operation.Delete, RequestFlags.None, false)]
    [InlineData("+@all -getdel", Operation.Delete, RequestFlags.ReturnOld, false)]
    [InlineData("+@all -getex", Operation.Expire, RequestFlags.ReturnOld, false)]
    [InlineData("+@all -persist", Operation.Expire, RequestFlags.None, false)]
    [InlineData("+@read -@string", Operation.List, RequestFlags.None, false)]
    [InlineData("+@read -@string", Operation.List, RequestFlags.KeysOnly, true)]
    [InlineData("+@read -scan", Operation.List, RequestFlags.KeysOnly, false)]
    [InlineData("+@read -scan", Operation.Cut, RequestFlags.None, false)]
    [InlineData("+@read -get", Operation.Changes, RequestFlags.None, false)]
    [InlineData("+@read -scan", Operation.Changes, RequestFlags.None, false)]
    [InlineData("+list", Operation.List, RequestFlags.None, true)]
    [InlineData("+@all -list", Operation.List, RequestFlags.KeysOnly, false)]
    [InlineData("+changes", Operation.Changes, RequestFlags.None, true)]
    [InlineData("+@all -changes", Operation.Changes, RequestFlags.None, false)]
    [InlineData("+move +cluster", Operation.Move, RequestFlags.None, false)]
    [InlineData("+@all -cluster", Operation.Place, RequestFlags.None, false)]
    [InlineData("+place", Operation.Place, RequestFlags.None, true)]
    [InlineData("+@admin", Operation.Move, RequestFlags.None, true)]
    [InlineData("+exec", Operation.ReadBatch, RequestFlags.None, false)]
    [InlineData("+eval", Operation.Draft, RequestFlags.None, false)]
    public void A_request_needs_the_Redis_commands_that_it_equals(string rules, Operation operation, RequestFlags flags, bool allowed)
    {
        Become("on ~* &* " + rules);
        Assert.Equal(allowed, Refuse(new Request { Operation = operation, Flags = flags, Key = "a"u8 }) is null);
    }

    [Theory]
    [InlineData("+@all -@dangerous", "prefix")]
    [InlineData("+@all -flushall", "prefix database")]
    [InlineData("+@all -del", "database databases range all")]
    [InlineData("+@all -scan -flushdb", "databases range all")]
    [InlineData("+clear", "prefix database databases range all")]
    [InlineData("+@all -clear", "")]
    public void Deleting_more_than_a_prefix_needs_a_flush(string rules, string allowed)
    {
        static (string Name, byte[] Start, byte[] End) Prefix(string name, byte[] prefix) => (name, prefix, KeyRange.EndOfPrefix(prefix));
        (string Name, byte[] Start, byte[] End)[] ranges =
        [
            Prefix("prefix", [(byte)'a', 0xFF]), Prefix("database", [.. KeyDatabase.Prefix(2)]),
            Prefix("databases", [.. KeyDatabase.Others]), ("range", [0], [0xFF]), Prefix("all", []),
        ];
        Become("on ~* " + rules);
        Assert.Equal(allowed, string.Join(' ', ranges
            .Where(range => Refuse(new Request { Operation = Operation.Clear, Key = range.Start, Value = range.End }) is null)
            .Select(range => range.Name)));
    }

    [Theory]
    [InlineData(KeyType.Hash, "-@hash")]
    [InlineData(KeyType.List, "-lrange")]
    [InlineData(KeyType.Set, "-@set")]
    [InlineData(KeyType.SortedSet, "-@sortedset")]
    [InlineData(KeyType.Stream, "-@stream")]
    [InlineData(KeyType.Json, "-@json")]
    public void Elements_in_a_listing_or_watch_need_the_command_that_reads_their_type(KeyType type, string denial)
    {
        var listing = new Request { Operation = Operation.List, Collections = new CollectionsAsked(WithElements: true) };
        var page = new ArrayBufferWriter<byte>();
        new PageItem { Key = "a"u8, Type = type, Value = [(byte)type] }.Write(page);
        foreach (bool allowed in new[] { true, false })
        {
            Become("on ~* +@read " + (allowed ? "-keys" : denial));
            var shown = new ArrayBufferWriter<byte>();
            var pages = new ReadablePages(static _ => { });
            pages.Ask(_user, listing);
            Assert.True(pages.TryShow(_user, new Reply { Number = 1, Payload = page.WrittenSpan }, shown));
            _ = Reply.TryRead(shown.WrittenSpan, out Reply reply, out _);

            Assert.Equal(!allowed, ReadablePages.NeedsFilter(_user, listing));
            Assert.Equal(allowed ? FaultCode.None : FaultCode.Forbidden, reply.Fault);
            Assert.Equal(allowed, _user.Permissions.MayWatch(new ChangeItem { Kind = ChangeKind.Edit, Key = "a"u8, Value = [(byte)type] }));
        }
    }

    [Fact]
    public void All_keys_of_a_call_must_be_allowed()
    {
        Become("on ~app/* %R~in/* +@all");
        Assert.Null(Refuse(BitOp("app/a", "in/b")));
        Assert.NotNull(Refuse(BitOp("in/a", "app/b")));
        Assert.NotNull(Refuse(BitOp("app/a", "other")));
    }

    [Theory]
    [InlineData("app/", "app0", "", true)]
    [InlineData("", "", "", false)]
    [InlineData("", "", "*", false)]
    [InlineData("", "", "log/*", false)]
    [InlineData("", "", "app/*", true)]
    [InlineData("", "", "*:open", true)]
    [InlineData("", "", "*:open app/*", true)]
    [InlineData("", "", "*:open app/* other", false)]
    public void A_count_looks_for_keys_that_may_be_read_alone(string start, string end, string patterns, bool allowed)
    {
        Become("on ~app/* ~*:open %W~log/* +@read");
        byte[] counted = CountedKeys.Write(Bytes(end), [.. patterns.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Bytes)]);
        Assert.Equal(allowed, Refuse(new Request { Operation = Operation.CountRange, Key = Bytes(start), Value = counted }) is null);
    }

    [Theory]
    [InlineData("+select", 0, "shop/a", true)]
    [InlineData("-select", 0, "shop/a", true)]
    [InlineData("+select", 1, "shop/a", true)]
    [InlineData("+select", 12, "shop/a", true)]
    [InlineData("+select", 1, "stock/a", false)]
    [InlineData("-select", 1, "shop/a", false)]
    public void Rules_cover_other_databases_only_for_a_user_who_may_select(string select, int database, string name, bool allowed)
    {
        Become($"on ~shop/* +@all {select}");
        byte[] key = KeyDatabase.KeyOf(database, Bytes(name));
        byte[] end = KeyRange.EndOfPrefix(key);
        FaultCode? expected = allowed ? null : FaultCode.Forbidden;

        Assert.Equal(expected, Refuse(new Request { Operation = Operation.Get, Key = key })?.Code);
        Assert.Equal(expected, Refuse(new Request { Operation = Operation.Put, Key = key })?.Code);
        Assert.Equal(expected, Refuse(new Request { Operation = Operation.Clear, Key = key, Value = end })?.Code);
        Assert.Equal(expected, Refuse(new Request { Operation = Operation.CountRange, Key = key, Value = CountedKeys.Write(end) })?.Code);
        Assert.Equal(expected, Refuse(Batch(new Request { Operation = Operation.Copy, Key = "shop/b"u8, Value = key }, "shop/b"))?.Code);

        var page = new ArrayBufferWriter<byte>();
        var shown = new ArrayBufferWriter<byte>();
        new PageItem { Key = key }.Write(page);
        var pages = new ReadablePages(static _ => { });
        pages.Ask(_user, new Request { Operation = Operation.List, Key = KeyDatabase.Prefix(database) });
        Assert.True(pages.TryShow(_user, new Reply { Number = 1, Payload = page.WrittenSpan }, shown));
        Assert.Equal(allowed, shown.WrittenSpan.IndexOf(key) >= 0);
    }

    private static Request Batch(in Request first, string second)
    {
        var batch = new BatchBuilder();
        batch.Add(first);
        batch.Add(new Request { Operation = Operation.Get, Key = Bytes(second) });
        return batch.ToRequest(first.Key);
    }

    private static Request BitOp(string destination, string source)
    {
        byte[][] arguments = [Bytes(destination), Bytes(source), Bytes("NOT")];
        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, Function.BitOp, keys: 2, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return new Request { Operation = Operation.Call, Key = arguments[0], Value = body };
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private Fault? Refuse(in Request request) => RequestRights.Refuse(_access.Begin(new Caller("", true, "native")), request, 0);

    private void Become(string words) => _user = UserWords.Apply(new User(User.DefaultName) { NeedsNoSecret = true }, words.Split(' ')).User!;
}
