using System.Text;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Tests.Replay;

public sealed class FieldDeadlinesTests
{
    [Theory]
    [InlineData("HEXPIRE k 2 GT FIELDS 1 f", "HPEXPIREAT k 50000000003000 GT FIELDS 1 f")]
    [InlineData("HPEXPIREAT k 9000000000000000000 FIELDS 1 f", "HPEXPIREAT k 70368744177663 FIELDS 1 f")]
    [InlineData("HSETEX k FIELDS 1 EX 7 PX 5", "HSETEX k FIELDS 1 EX 7 PXAT 50000000001005")]
    [InlineData("HSETEX k KEEPTTL FIELDS 1 EX 7", "HSETEX k KEEPTTL FIELDS 1 EX 7")]
    [InlineData("HGETEX k EXAT 5 FIELDS 1 f", "HGETEX k PXAT 50000000005000 FIELDS 1 f")]
    public void Deadlines_are_postponed(string command, string postponed) =>
        Assert.Equal(postponed, TextOf(FieldDeadlines.Postpone(Parse(command), nowMs: 1_000)));

    [Fact]
    public void A_large_HSETEX_is_split_with_its_options()
    {
        string pairs = string.Join(' ', Enumerable.Range(0, 40_000).Select(i => $"f{i} v"));
        ReplayCommand[] parts = [.. LargeCommands.Split(Parse($"HSETEX k FNX FIELDS 40000 {pairs} PXAT 5"))];

        Assert.True(parts.Length > 1);
        Assert.All(parts, part => Assert.Equal($"HSETEX k FNX PXAT 5 FIELDS {(part.Words.Length - 7) / 2}", TextOf(part.Words[..7])));
        Assert.Equal(pairs, string.Join(' ', parts.Select(part => TextOf(part.Words[7..]))));
    }

    private static ReplayCommand Parse(string command) => new([.. command.Split(' ').Select(Encoding.UTF8.GetBytes)], 0);

    private static string TextOf(byte[][] words) => string.Join(' ', words.Select(Encoding.UTF8.GetString));
}
