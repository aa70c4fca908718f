using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.LongCalls;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Documents;

/// <summary>Runs commands on one document in two replicas, of which one suspends them often. The replicas must agree.</summary>
internal sealed class DocumentKeyspace : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState[] _replicas;

    public DocumentKeyspace(int sliceSteps = KeyspaceOptions.DefaultSliceSteps, uint level = FeatureLevels.Documents)
    {
        KeyspaceOptions options = Collect.Options with { MaxValueBytes = 1 << 20 };
        _replicas = [new(_arena, options), new(_arena, options with { SliceSteps = sliceSteps })];
        Apply(Command.Level(level));
    }

    public KeyspaceState State => _replicas[0];

    public string Text => Run(Function.JsonGet);

    /// <summary>Runs a command whose words are separated by spaces, without its prefix and key.</summary>
    public string Run(string command) => Run(Enum.Parse<Function>($"Json{command.Split(' ')[0]}", true), [.. command.Split(' ').Skip(1)]);

    /// <summary>The result's nodes, with an asterisk for an array; or the error after a minus sign and a space.</summary>
    public string Run(Function function, params object[] arguments)
    {
        int keys = function == Function.JsonMSet ? arguments.Length / 2 : 1;
        IEnumerable<object> encoded = arguments.Select(static word => word is string text ? Encoding.UTF8.GetBytes(text) : word);
        Command call = BulkScript.Call(function, keys, [.. Enumerable.Repeat("k", keys), .. encoded]);
        return function.Row().IsWrite ? Apply(call) : Show(State.Calls.Query(call.Value, call.Slots, out var result), result);
    }

    /// <summary>Checks the checksum, also of a loaded snapshot, and that deleting the key frees its memory.</summary>
    public void AssertSound()
    {
        var snapshot = new ArrayBufferWriter<byte>();
        using (SnapshotWalk walk = State.BeginSnapshot())
        {
            while (!walk.Step(1 << 20, snapshot))
            {
            }
        }

        using KeyspaceState loaded = Collect.Load(_arena, snapshot.WrittenSpan);
        Assert.All([loaded, .. _replicas], replica => Assert.Equal(State.Checksum, replica.RecomputeChecksum()));
        Run(Function.JsonDel);
        Array.ForEach(_replicas, static replica => replica.Reclaim(long.MaxValue));
        Assert.All(_replicas, static replica => Assert.InRange(replica.UsedBytes, 0, 4000));
    }

    public void Dispose()
    {
        Array.ForEach(_replicas, static replica => replica.Dispose());
        _arena.Dispose();
    }

    private static string Show(ApplyStatus status, ReadOnlySpan<byte> result)
    {
        List<string> nodes = [];
        for (var reader = new ResultReader(result); reader.TryRead(out ResultNode node);)
        {
            nodes.Add(node.Kind switch
            {
                ResultKind.Array => $"*{node.Number}",
                ResultKind.Integer => $"{node.Number}",
                ResultKind.Double => $"{node.Double}",
                ResultKind.Bytes or ResultKind.Status => Encoding.UTF8.GetString(node.Bytes),
                var kind => $"{kind}",
            });
        }

        return status == ApplyStatus.Applied ? string.Join(' ', nodes) : $"- {Encoding.UTF8.GetString(result)}";
    }

    private string Apply(in Command command)
    {
        (byte[] stored, ulong before) = (BulkScript.Stored(command), State.Checksum);
        for (bool isRunning = _replicas[1].Lookahead.Begin(stored); isRunning;)
        {
            isRunning = !_replicas[1].Lookahead.Step();
        }

        string reply = Assert.Single(_replicas.Select(replica =>
        {
            ApplyResult result = default;
            replica.Apply(stored, ref result, new ArrayBufferWriter<byte>());
            return Show(result.Status, result.Payload);
        }).ToHashSet());
        Assert.All(_replicas, replica => Assert.Equal(reply.StartsWith("- ") ? before : State.Checksum, replica.Checksum));
        return reply;
    }
}
