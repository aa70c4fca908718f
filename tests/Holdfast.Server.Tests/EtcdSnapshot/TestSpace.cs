using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot.Tests;

/// <summary>A space in the real state machine, which a test can change between the reads of a snapshot.</summary>
internal sealed class TestSpace : ISpaceReader, IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _state;
    private long _nowMs = 1_000_000;

    public TestSpace()
    {
        _state = new KeyspaceState(_arena, new KeyspaceOptions { HashSeed = 42 });
        ApplyResult result = default;
        _state.Apply(Command.Level(FeatureLevels.Oldest), ref result);
    }

    public SpaceName Name => SpaceName.Default;

    public Action BeforeRead { get; set; } = static () => { };

    public long Revision => Run(SpaceCalls.Size(Name)).Header.Revision;

    public IReadOnlyList<SpaceKeyValue> Keys =>
        ((SpaceRangeResult)Run(SpaceCalls.Txn(Name, SpaceTxn.Of(new SpaceRange(SpaceKeys.All)))).Result.Results[0]).Items;

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static SpacePut Put(string key, int valueBytes = 1, long lease = 0) => new(Bytes(key), new byte[valueBytes]) { Lease = lease };

    public ValueTask<SpaceReply<T>> ReadAsync<T>(SpaceCall<T> call)
    {
        BeforeRead();
        return new(Run(call));
    }

    public void Write(params SpaceOperation[] operations) => Run(SpaceCalls.Txn(Name, new SpaceTxn([], operations, [])));

    public SpaceReply<T> Run<T>(SpaceCall<T> call)
    {
        ReadOnlySpan<byte> body = call.ToRequest().Value;
        if (call.IsWrite)
        {
            var command = new ArrayBufferWriter<byte>();
            CommandCodec.Encode(Command.Call(body, new byte[2]) with { StampMs = (ulong)_nowMs }, command);
            return call.Read(Apply(command.WrittenSpan));
        }

        if (_state.Calls.TryQuery(body, new byte[2], (ulong)_nowMs, out _, out ReadOnlySpan<byte> result))
        {
            return call.Read(result.ToArray());
        }

        using LongCall query = _state.Calls.BeginQuery(body, new byte[2], (ulong)_nowMs);
        for (int slices = 0; !query.Step(); slices++)
        {
            Assert.InRange(slices, 0, 10_000);
        }

        return call.Read(query.Result.ToArray());
    }

    /// <summary>Compacts at the current revision, lets time pass, and frees what is old enough then.</summary>
    public void Compact(int elapsedMs)
    {
        if (Run(SpaceCalls.Size(Name)).Header is var header && header.Compacted < header.Revision)
        {
            Run(SpaceCalls.Compact(Name, header.Revision));
        }

        var advance = new SpaceAdvance(_nowMs += elapsedMs, ServingSinceMs: 0, HistoryMs: 0, IsMemoryShort: false);
        while (SpaceAdvance.FindDue(_state, (_, _) => advance, out _, out Slot slot, out ReadOnlySpan<byte> key) <= _nowMs)
        {
            var command = new ArrayBufferWriter<byte>();
            advance.Encode(slot, key, command);
            Apply(command.WrittenSpan);
        }
    }

    public void Dispose()
    {
        _state.Dispose();
        _arena.Dispose();
    }

    private byte[] Apply(ReadOnlySpan<byte> command)
    {
        for (bool hasWork = _state.Lookahead.Begin(command); hasWork;)
        {
            hasWork = !_state.Lookahead.Step();
        }

        ApplyResult result = default;
        _state.Apply(command, ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
        return result.Payload.ToArray();
    }
}
