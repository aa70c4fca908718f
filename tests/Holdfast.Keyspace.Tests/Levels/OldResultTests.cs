using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;

namespace Holdfast.Keyspace.Tests.Levels;

/// <summary>A call in an old log has the result that it had at its feature level.</summary>
public sealed class OldResultTests
{
    private const string Refused = "refused";

    [Theory]
    [InlineData(18, "ZIncrBy a 0x1.8p3 m", Refused, "12")]
    [InlineData(18, "ZIncrBy a 1e400 m", "Infinity", Refused)]
    [InlineData(18, "ZIncrBy a 1e-400 m", "0", Refused)]
    [InlineData(18, "ZAdd a inf m;ZAdd a NX INCR -inf m", Refused, "")]
    [InlineData(18, "ZAdd a 16 m;ZCount a 0x10 1e400", Refused, "1")]
    [InlineData(18, "IncrByFloat a -0x.8", Refused, "-0.5")]
    [InlineData(18, "IncrByFloat a 3e-4951", Refused, "0")]
    [InlineData(18, "HIncrByFloat a f 0XAp-1", Refused, "5")]
    [InlineData(18, "GeoAdd a 0x10 0x10 m", Refused, "1")]
    [InlineData(18, "ZAdd a 0.1 m;ZScan a 0", "0.10000000000000001", "0.1")]
    [InlineData(18, "ZAdd a 0 m;ZUnion a WEIGHTS -1 WITHSCORES", "0", "-0")]
    [InlineData(18, "ZAdd a inf m;ZInterStore a a a WEIGHTS 1 0;ZScore a m", "Infinity", "0")]
    [InlineData(16, "XAdd a 1 f v;XAdd a 3 f v;XDel a 3;XSetId a 2", "", Refused)]
    public void A_changed_rule_applies_only_from_its_level_on(uint level, string calls, string before, string after) =>
        Assert.Equal((before, after), (LastResult(level - 1, calls), LastResult(level, calls)));

    private static string LastResult(uint level, string calls)
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.NoHistory);
        ApplyResult result = default;
        keyspace.Apply(Command.Level(level), ref result);
        return calls.Split(';').Select(call => Call(keyspace, call.Split(' '))).ToList()[^1];
    }

    // Every key is named "a". Returns the last node of the result.
    private static string Call(KeyspaceState keyspace, string[] words)
    {
        int keys = words.Count(static word => word == "a");
        byte[][] arguments = [.. words.Skip(1).Select(Encoding.ASCII.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, Enum.Parse<Function>(words[0]), keys, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        ApplyResult result = default;
        keyspace.Apply(Command.Call(body, new byte[keys * sizeof(ushort)]), ref result);
        string text = Refused;
        for (var reader = new ResultReader(result.Payload); result.Status == ApplyStatus.Applied && reader.TryRead(out ResultNode node);)
        {
            text = node.Kind is ResultKind.Double or ResultKind.Number ? node.Double.ToString(CultureInfo.InvariantCulture)
                : node.Kind == ResultKind.Integer ? node.Number.ToString(CultureInfo.InvariantCulture)
                : Encoding.ASCII.GetString(node.Bytes);
        }

        return text;
    }
}
