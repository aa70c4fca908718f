using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Resp.Scripts;

/// <summary>One call of a script. It may run several times, until nobody has changed its keys meanwhile.</summary>
/// <param name="caller">Who called it.</param>
/// <param name="script">The script.</param>
/// <param name="keys">The keys that the caller names, as the caller knows them.</param>
/// <param name="arguments">The other arguments.</param>
/// <param name="isReadOnly">Whether the caller lets it write nothing.</param>
internal sealed class ScriptRun(ScriptCaller caller, StoredScript script, byte[][] keys, byte[][] arguments, bool isReadOnly)
    : IPortableProgram
{
    private readonly ChunkedBuffer _result = new(leastBytes: 64);
    private readonly ArrayBufferWriter<byte> _messages = new();

    /// <summary>The script.</summary>
    public StoredScript Script => script;

    /// <summary>Whether it stands for a command of a transaction, and is no client's script.</summary>
    public bool IsQueuedCommand { get; init; }

    /// <summary>Whether that command is a search. It writes its reply to <see cref="Result"/> itself, unless it fails.</summary>
    public bool IsQueuedSearch { get; init; }

    /// <summary>The keys that the caller names.</summary>
    public byte[][] Keys => keys;

    /// <summary>The stored names of those that are short enough to be keys. The others are only data.</summary>
    public IReadOnlyList<byte[]> KeyNames { get; } =
        caller.Database == 0 && Array.TrueForAll(keys, static key => key.Length is > 0 and <= Limits.MaxKeyBytes)
            ? keys
            : [.. keys.Select(key => KeyDatabase.KeyOf(caller.Database, key)).Where(static name => name.Length <= Limits.MaxKeyBytes)];

    /// <summary>The other arguments.</summary>
    public byte[][] Arguments => arguments;

    /// <summary>Whether it may write nothing.</summary>
    public bool IsReadOnly { get; } = isReadOnly || (script.Flags & ScriptFlags.NoWrites) != ScriptFlags.None;

    /// <summary>For whom it runs.</summary>
    public Login Login => caller.Login;

    /// <summary>The database that it begins in.</summary>
    public int Database => caller.Database;

    /// <summary>Whether the result is in RESP3.</summary>
    public bool Resp3 => caller.Resp3;

    /// <summary>
    /// The seed of <c>math.random</c> and of commands like SPOP. All its runs have the same, so that they name the same keys.
    /// </summary>
    public long Seed { get; } = Random.Shared.NextInt64();

    /// <summary>The report of its commands for the caller's node; null if none is needed.</summary>
    public ScriptReport? Report { get; init; }

    /// <summary>Whether its caller tracks what it reads.</summary>
    public bool TracksReads => Report?.Parts.HasFlag(ReportParts.ReadKeys) == true;

    /// <summary>Its replies to TIME.</summary>
    public RepeatedTimes Times { get; } = new();

    /// <inheritdoc/>
    public string Name => script.Name;

    /// <inheritdoc/>
    public long Cost { get; private set; }

    /// <inheritdoc/>
    public long ResultBytes => _result.Length + _messages.WrittenCount;

    /// <summary>The connection's next script, if both are in the same call.</summary>
    public ScriptRun? Next { get; set; }

    /// <inheritdoc/>
    public IKeyProgram? Following => Next;

    /// <summary>Whether the last run was denied a command. The caller's node then runs it, so that its ACL LOG shows that.</summary>
    public bool WasDenied { get; set; }

    /// <summary>Whether its reads of streams get only half of a reply, because a run with complete reads has exceeded a limit.</summary>
    public bool HalvesStreamReads { get; private set; }

    /// <summary>Whether a run on this node has read streams up to the size of a whole reply.</summary>
    public bool HasReadWholeStreams { get; set; }

    /// <summary>What the last run gave, as a reply.</summary>
    public ChunkedBuffer Result => _result;

    /// <summary>Whether that is an error.</summary>
    public bool HasFailed => _result[0].Span[0] == (byte)'-';

    /// <summary>The text of that error, which is always written in one chunk.</summary>
    public ReadOnlySpan<byte> Error => _result[0].Span[1..^2];

    /// <summary>Where what it publishes is kept, as requests.</summary>
    public IBufferWriter<byte> Messages => _messages;

    /// <summary>The bytes that come with the call.</summary>
    public int Bytes { get; } = LengthOf(keys) + LengthOf(arguments);

    /// <summary>Sets <see cref="HalvesStreamReads"/>. False if that would not change the next run.</summary>
    public bool TryHalveStreamReads()
    {
        bool hasRead = HasReadWholeStreams;
        HalvesStreamReads |= hasRead;
        HasReadWholeStreams = false;
        return hasRead;
    }

    /// <inheritdoc/>
    public void DropResult() => _result.Clear();

    /// <inheritdoc/>
    public void MoveMessages(IBufferWriter<byte> commit)
    {
        commit.Write(_messages.WrittenSpan);
        _messages.ResetWrittenCount();
    }

    /// <summary>Its changes have committed. It belongs to the pending command with this number.</summary>
    public void OnCommitted(RespSession session, RequestSender requests, ulong command)
    {
        // Empty if the commit has published them.
        requests.Append(_messages.WrittenSpan);
        Report?.Apply(session, command);
    }

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        ScriptBudget budget = NewBudget(copies);
        Run(copies, budget);
        Cost = budget.Cost;
    }

    /// <inheritdoc/>
    public bool TryWriteCall(IBufferWriter<byte> output, bool withSource) =>
        ScriptLoader.TryWrite(this, caller.Server(), output, withSource);

    /// <inheritdoc/>
    public bool TryWriteResult(IBufferWriter<byte> output)
    {
        long bytes = sizeof(uint) + _result.Length + _messages.WrittenCount + (Report?.Bytes ?? 0);
        if (WasDenied || bytes > ScriptReceipt.MaxReplyBytes)
        {
            return false;
        }

        var writer = new ByteWriter(output.GetSpan((int)bytes));
        writer.UInt32((uint)_result.Length);
        for (int i = 0; i < _result.Count; i++)
        {
            writer.Bytes(_result[i].Span);
        }

        Report?.Write(ref writer);
        writer.Bytes(_messages.WrittenSpan);
        output.Advance((int)bytes);
        return true;
    }

    /// <inheritdoc/>
    public void ReadResult(ReadOnlySpan<byte> result)
    {
        var reader = new ByteReader(result);
        _result.Clear();
        _messages.ResetWrittenCount();
        _result.WriteWhole(reader.Bytes32());
        Report?.Read(ref reader);
        _messages.Write(result[^reader.Remaining..]);
    }

    /// <summary>A budget for one run.</summary>
    public ScriptBudget NewBudget(IKeyCopies copies) => new(caller.Server().ScriptHost.Limits, caller.Server().Clock, copies);

    /// <summary>Runs within a budget that it may share with other scripts.</summary>
    public void Run(IKeyCopies copies, ScriptBudget budget)
    {
        Times.Begin(copies.Version, copies.StoppedMicros);
        WasDenied = false;
        Report?.Clear();
        _result.Clear();
        _messages.ResetWrittenCount();
        copies.SetFullMemoryRule(script.FullMemoryRule);
        caller.Server().ScriptHost.Run(this, copies, budget, _result);
        if (copies.IsGivenUp)
        {
            _messages.ResetWrittenCount();
        }
    }

    private static int LengthOf(byte[][] values)
    {
        int length = 0;
        foreach (byte[] value in values)
        {
            length += value.Length;
        }

        return length;
    }
}
