using System.Buffers;

namespace Holdfast.Api.Tests;

public class ScriptEffectsTests
{
    private const string Frozen = "1E000000" + "0700000000000000" + "0300000000000000" + "0200000000000000" + "02000000" + "6F6B"
        + "1E000000" + "0900000000000000" + "0400000000000000" + "0500000000000000" + "010061" + "010062"
        + "6F7073";

    [Fact]
    public void The_form_is_frozen()
    {
        ArrayBufferWriter<byte> receipts = new(), listings = new(), encoded = new();
        new ScriptReceipt { Number = new SessionNumber(7, 3, 2), Reply = "ok"u8 }.Write(receipts);
        new ScriptListing { Digest = 9, From = new ScanCursor(4), To = new ScanCursor(5), Start = "a"u8, End = "b"u8 }.Write(listings);
        new ScriptEffects { Receipts = receipts.WrittenSpan, Listings = listings.WrittenSpan, Operations = "ops"u8 }.Write(encoded);

        Assert.Equal(Frozen, Convert.ToHexString(encoded.WrittenSpan));
        Assert.Equal("ops"u8, ScriptEffects.Read(encoded.WrittenSpan).Operations);
    }

    [Fact]
    public void The_form_of_a_search_is_frozen()
    {
        var encoded = new ArrayBufferWriter<byte>();
        new ScriptListing { Digest = 9, From = new ScanCursor(4), Start = "a"u8, End = "b"u8, DeadlineMs = 6 }.Write(encoded);

        Assert.Equal(
            "0900000000000000" + "0400000000000000" + "0000000000000000" + "010061" + "010062" + "0600000000000000",
            Convert.ToHexString(encoded.WrittenSpan));
    }

    [Fact]
    public void Truncated_effects_and_a_receipt_without_a_session_are_refused()
    {
        byte[] whole = Convert.FromHexString(Frozen);
        Assert.All(Enumerable.Range(0, whole.Length - 3), end => Assert.False(ScriptEffects.TryRead(whole.AsSpan(0, end), out _)));

        whole[sizeof(uint)] = 0;
        Assert.False(ScriptEffects.TryRead(whole, out _));
    }
}
