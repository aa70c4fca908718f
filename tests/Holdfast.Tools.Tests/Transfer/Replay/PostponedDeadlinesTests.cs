using System.Text;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Tests.Replay;

public sealed class PostponedDeadlinesTests
{
    [Theory]
    [InlineData("PEXPIREAT k 2000000", "PEXPIREAT k 2005000")]
    [InlineData("EXPIREAT k 2000", "PEXPIREAT k 2005000")]
    [InlineData("pexpire k 100 GT", "PEXPIREAT k 1005100 GT")]
    [InlineData("EXPIRE k 1", "PEXPIREAT k 1006000")]
    [InlineData("SET k v PXAT 2000000", "SET k v PXAT 2005000")]
    [InlineData("SET k v NX ex 1 GET", "SET k v NX PXAT 1006000 GET")]
    [InlineData("SET k ex", "SET k ex")]
    [InlineData("SET k px 100", "SET k px 100")]
    [InlineData("SETEX k 1 v", "SET k v PXAT 1006000")]
    [InlineData("PSETEX k 100 v", "SET k v PXAT 1005100")]
    [InlineData("GETEX k PX 100", "GETEX k PXAT 1005100")]
    [InlineData("RESTORE k 0 payload", "RESTORE k 0 payload")]
    [InlineData("RESTORE k 100 payload REPLACE", "RESTORE k 1005100 payload REPLACE ABSTTL")]
    [InlineData("RESTORE k 2000000 payload absttl", "RESTORE k 2005000 payload absttl")]
    [InlineData("PEXPIREAT k 2000000 GT", "PEXPIREAT k 2005000")]
    [InlineData("PEXPIREAT k 9223372036854775807", "PEXPIREAT k 9223372036854775807")]
    [InlineData("SET k v EX 9223372036854775807", "SET k v PXAT 9223372036854775807")]
    [InlineData("EXPIRE k -1", "EXPIRE k -1")]
    [InlineData("EXPIRE k soon", "EXPIRE k soon")]
    [InlineData("HSET k px 100", "HSET k px 100")]
    public void A_deadline_is_moved_whatever_the_command_that_sets_it(string sent, string applied)
    {
        string[] words = sent.Split(' ');
        byte[][] moved =
            new PostponedDeadlines(5_000).In(words[0].ToUpperInvariant(), [.. words.Select(Encoding.UTF8.GetBytes)], nowMs: 1_000_000);
        Assert.Equal(applied, string.Join(' ', moved.Select(Encoding.UTF8.GetString)));
    }
}
