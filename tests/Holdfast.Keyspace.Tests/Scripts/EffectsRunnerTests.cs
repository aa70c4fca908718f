using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Scripts;

public sealed class EffectsRunnerTests : IDisposable
{
    private const ulong NowMs = 1_000_000;
    private static readonly SessionNumber First = new(7, 1, 1);

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _state;

    public EffectsRunnerTests() => _state = new KeyspaceState(_arena, new KeyspaceOptions { HashSeed = 1 });

    public void Dispose()
    {
        _state.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void The_stored_form_is_frozen() => Assert.Equal(
        "01090000" + "000100" + "20000000" + "1C000000" + "011A0000" + "00000000" + "00000000"
            + "0C000000" + "010300000000" + "00" + "0300" + "6B6579",
        Convert.ToHexString(Encode(BatchOf(Command.Delete(default, "key"u8)).ToCommand())));

    [Fact]
    public void Effects_with_a_receipt_apply_once_and_keep_the_reply()
    {
        Assert.Equal(ReceiptState.StartsSession, _state.Effects.FindReceipt(First, out _));

        Assert.Equal(ApplyStatus.Applied, Apply(BatchOf(Command.Put(default, "a"u8, "1"u8), First)));
        Assert.Equal(ApplyStatus.ConditionFailed, Apply(BatchOf(Command.Put(default, "b"u8, "2"u8), First)));

        Assert.Equal(ReceiptState.Kept, _state.Effects.FindReceipt(First, out ReadOnlySpan<byte> reply));
        Assert.Equal("reply"u8, reply);
        Assert.Equal(1, _state.Count);
        Assert.Equal(_state.RecomputeChecksum(), _state.Checksum);
    }

    [Fact]
    public void Effects_that_are_undone_leave_no_receipt()
    {
        StoredBatch batch = BatchOf(Command.Put(default, "a"u8, "1"u8), First);
        batch.Add(Command.Check(default, "absent"u8, Condition.Present));

        Assert.Equal(ApplyStatus.ConditionFailed, Apply(batch));
        Assert.Equal((0, ReceiptState.StartsSession), (_state.Count, _state.Effects.FindReceipt(First, out _)));
    }

    [Fact]
    public void A_late_attempt_does_nothing_once_its_session_has_moved_on()
    {
        Apply(BatchOf(Command.Put(default, "a"u8, "1"u8), First));
        Apply(BatchOf(Command.Put(default, "a"u8, "3"u8), new SessionNumber(7, 3, 3)));

        Assert.Equal(ApplyStatus.ConditionFailed, Apply(BatchOf(Command.Put(default, "b"u8, "2"u8), new SessionNumber(7, 2, 2))));
        Assert.Equal(1, _state.Count);
    }

    [Theory]
    [InlineData("k:1", ApplyStatus.Applied)]
    [InlineData("other", ApplyStatus.Applied)]
    [InlineData("k:2", ApplyStatus.ConditionFailed)]
    public void A_listing_holds_until_a_name_appears_in_its_range(string written, ApplyStatus status)
    {
        Apply(BatchOf(Command.Put(default, "k:1"u8, "1"u8)));
        var listings = new ArrayBufferWriter<byte>();
        new ScriptListing { Digest = _state.Effects.HashOf("k:1"u8), Start = "k:"u8, End = "k;"u8 }.Write(listings);

        Apply(BatchOf(Command.Put(default, System.Text.Encoding.ASCII.GetBytes(written), "2"u8)));

        Assert.Equal(status, Apply(BatchOf(Command.Delete(default, "k:1"u8), listings: listings.WrittenSpan)));
    }

    [Theory]
    [InlineData(NowMs + 1, ApplyStatus.Applied)]
    [InlineData(NowMs, ApplyStatus.ConditionFailed)]
    public void A_search_holds_until_the_first_deadline_of_its_index_even_if_nothing_was_removed(ulong deadlineMs, ApplyStatus status)
    {
        var listings = new ArrayBufferWriter<byte>();
        new ScriptListing { From = new ScanCursor(1), Start = "k:"u8, End = "k;"u8, DeadlineMs = deadlineMs }.Write(listings);

        Assert.Equal(status, Apply(BatchOf(Command.Put(default, "result"u8, "1"u8), listings: listings.WrittenSpan)));
    }

    private static byte[] Encode(in Command command)
    {
        var encoded = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, encoded);
        return encoded.WrittenSpan.ToArray();
    }

    private static StoredBatch BatchOf(in Command operation, SessionNumber number = default, ReadOnlySpan<byte> listings = default)
    {
        ArrayBufferWriter<byte> receipts = new(), operations = new(), effects = new();
        if (!number.IsNone)
        {
            new ScriptReceipt { Number = number, Reply = "reply"u8 }.Write(receipts);
        }

        StoredBatch.Write(operation, operations);
        new ScriptEffects { Receipts = receipts.WrittenSpan, Listings = listings, Operations = operations.WrittenSpan }.Write(effects);
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Effects(effects.WrittenSpan));
        return batch;
    }

    private ApplyStatus Apply(StoredBatch batch)
    {
        ApplyResult result = default;
        _state.Apply(Encode(batch.ToCommand() with { StampMs = NowMs }), ref result);
        return result.Status;
    }
}
