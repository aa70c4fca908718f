using System.Text;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Tests.Replay;

public sealed class PlainCommandsTests
{
    [Theory]
    [InlineData("SET k v", "SET k v")]
    [InlineData("SET k v IFEQ px GET PXAT 5", "SET k v PXAT 5")]
    [InlineData("SET k px NX KEEPTTL", "SET k px KEEPTTL")]
    [InlineData("DELEX k IFEQ v", "DEL k")]
    [InlineData("MSETEX 2 a ex b 2 XX PXAT 5", "SET a ex PXAT 5;SET b 2 PXAT 5")]
    [InlineData("MSETEX 1 a 1", "SET a 1")]
    [InlineData("HGETDEL k FIELDS 2 f g", "HDEL k f g")]
    [InlineData("XADD k NOMKSTREAM MINID = 1-1 LIMIT 10 2-0 limit 3", "XADD k NOMKSTREAM MINID = 1-1 2-0 limit 3")]
    [InlineData("XADD k MAXLEN ~ 5 LIMIT 10 * a 1", "XADD k MAXLEN ~ 5 LIMIT 10 * a 1")]
    [InlineData("XADD k KEEPREF IDMP p i MAXLEN 50 2-0 a 1", "XADD k KEEPREF IDMP p i REPLAYED MAXLEN 50 2-0 a 1")]
    [InlineData("XADD k ACKED MAXLEN 50 2-0 a 1", "XADD k ACKED MAXLEN 50 2-0 a 1")]
    [InlineData("XTRIM k MAXLEN = 0 LIMIT 5 KEEPREF", "XTRIM k MAXLEN = 0 KEEPREF")]
    [InlineData("XTRIM k MAXLEN 0 ACKED", "XTRIM k MAXLEN 0 ACKED")]
    [InlineData(
        "XCLAIM k g c 0 1-1 TIME 5 RETRYCOUNT 1 FORCE JUSTID LASTID 0-0",
        "XCLAIM k g c 0 1-1 TIME 5 RETRYCOUNT 1 FORCE JUSTID LASTID 0-0")]
    [InlineData("RPUSH k NX", "RPUSH k NX")]
    public void A_propagated_command_loses_its_conditions_and_replica_options(string sent, string applied) => Assert.Equal(
        applied, string.Join(';', PlainCommands.Split(sent.Split(' ')[0], [.. sent.Split(' ').Select(Encoding.UTF8.GetBytes)])
            .Select(command => string.Join(' ', command.Select(Encoding.UTF8.GetString)))));
}
