using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

/// <summary>The members of a merged round are in logs and snapshots, so their bytes are frozen.</summary>
public sealed class RoundMemberTests
{
    private const string Members = "0000" + "0200" + "03" + "0500000000000000" + "0700000000000000" + "0600000000000000" + "01000000" + "61"
        + "0100" + "0000" + "04" + "0174" + "0900000000000000" + "00000000"
        + "0100" + "0100" + "19";

    [Fact]
    public void A_step_with_members_keeps_its_bytes()
    {
        ArrayBufferWriter<byte> members = new();
        new RoundMember { Operations = 2, IsSequential = true, Session = new SessionNumber(5, 7, 6), Answer = "a"u8 }.Write(members);
        new RoundMember { Index = 1, Token = "t"u8, Fingerprint = 9 }.Write(members);
        new RoundMember { Index = 1, Operations = 1, IsSequential = true, Continues = true, StandsAlone = true }.Write(members);
        ArrayBufferWriter<byte> step = new();
        new TransactionBody { EndMs = 1, Participants = [3, 0, 0, 0], Members = members.WrittenSpan, Operations = "o"u8 }.Write(step);

        const string End = "0180" + "03000000" + "00000000" + "3A000000" + Members + "6F";
        Assert.EndsWith(End, Convert.ToHexString(step.WrittenSpan), StringComparison.Ordinal);
        Assert.True(TransactionBody.TryRead(step.WrittenSpan, out TransactionBody read));
        Assert.Equal((new PartitionId(3), 1, 3), (read.Participant(0), read.ParticipantCount, RoundMember.CountOperations(read.Members)));
    }

    [Fact]
    public void The_size_of_the_other_results_comes_right_before_the_operations()
    {
        var step = new ArrayBufferWriter<byte>();
        new TransactionBody { EndMs = 1, Participants = [3, 0, 0, 0], OtherResultBytes = 0x130, Operations = "o"u8 }.Write(step);

        const string End = "0140" + "03000000" + "00000000" + "30010000" + "6F";
        Assert.EndsWith(End, Convert.ToHexString(step.WrittenSpan), StringComparison.Ordinal);
        Assert.True(TransactionBody.TryRead(step.WrittenSpan, out TransactionBody read));
        Assert.Equal((1, 0x130U, 1), (read.ParticipantCount, read.OtherResultBytes, read.Operations.Length));
    }

    [Theory]
    [InlineData("00000100")]
    [InlineData("0000010020")]
    [InlineData("0000010004" + "00" + "0900000000000000" + "00000000")]
    public void A_member_that_is_cut_off_or_has_an_unknown_flag_or_an_empty_token_is_invalid(string bytes) =>
        Assert.Equal(-1, RoundMember.CountOperations(Convert.FromHexString(bytes)));
}
