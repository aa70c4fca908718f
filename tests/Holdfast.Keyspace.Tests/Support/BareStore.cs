using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Support;

/// <summary>A record store without a keyspace around it, for tests of the parts that work on one.</summary>
internal sealed class BareStore : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly RecordTable _sessions;

    public BareStore()
    {
        KeyspaceOptions options = Collect.Options;
        var history = new ChangeHistory(_arena, options);
        _sessions = new RecordTable(_arena, options.Hasher, ofSessions: true);
        Sessions = new SessionTable(_sessions, Revision.None);
        var marks = new AbsenceMarks(Sessions, options);
        Store = new RecordStore(_arena, options, new RecordTable(_arena, options.Hasher, history.Chains), history, marks, timeMs: 100)
        {
            Catalog = new StoredCatalog(Sessions),
            Site = new(Sessions),
        };
    }

    public RecordStore Store { get; }

    public SessionTable Sessions { get; }

    public void Put(string key, string value, ulong deadlineMs = 0) =>
        Store.Put(Store.Locate(default, Encoding.ASCII.GetBytes(key)), Encoding.ASCII.GetBytes(value), deadlineMs);

    public void Delete(string key) => Store.Delete(Store.Locate(default, Encoding.ASCII.GetBytes(key)));

    public string List()
    {
        var pairs = new Collector();
        new KeyReader(Store.Tables, Store.Clock).List(new ListQuery(), ref pairs);
        return Show(pairs);
    }

    public string List(Api.TransactionId cut)
    {
        var pairs = new Collector();
        return Store.Cuts.List(cut, new ListQuery(), ref pairs, out _)?.ToString() ?? Show(pairs);
    }

    public void ReclaimAll()
    {
        for (long budget = long.MaxValue; Store.Reclaim(ref budget); budget = long.MaxValue)
        {
        }
    }

    public void Dispose()
    {
        Assert.Equal(Store.Table.RecomputeChecksum(Store.Elements), Store.Table.Checksum);
        Store.Close();
        Store.Tables.Discard(_sessions.Heap);
        ReclaimAll();
        Assert.Equal(0, Store.Tables.MemoryBytes);
        _arena.Dispose();
    }

    private static string Show(Collector pairs) =>
        string.Join(' ', pairs.Pairs.Select(static pair => $"{Encoding.ASCII.GetString(pair.Key)}={Encoding.ASCII.GetString(pair.Value)}"));
}
