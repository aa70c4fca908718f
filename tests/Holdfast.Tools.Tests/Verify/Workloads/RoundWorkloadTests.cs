using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify.Tests.Workloads;

public sealed class RoundWorkloadTests
{
    [Fact]
    public void Who_speaks_the_Redis_protocol_is_asked_for_nothing_that_it_can_not_say()
    {
        ClientOperation[] asked = Ask(ClientKind.Redis);
        Assert.All(asked, operation => Assert.Contains(operation.Operation, (Operation[])[Operation.Get, Operation.Append, Operation.Increment, Operation.Batch]));
        Assert.All(asked.SelectMany(operation => operation.Parts), part => Assert.Equal(RequestFlags.None, part.Flags));
        Assert.Contains(asked, operation => operation.Operation == Operation.Batch);
    }

    [Fact]
    public void All_keys_that_were_used_are_read_at_the_end()
    {
        ClientOperation[] asked = [.. Ask(ClientKind.Strings), .. Ask(ClientKind.Collections)];
        ClientOperation[] reads = [.. RoundWorkload.ReadAll(asked, reader: 9)];
        IEnumerable<string> used = asked.Where(operation => operation.Operation != Operation.List).SelectMany(operation => operation.Parts.Select(part => part.Key).Append(operation.Key));
        Assert.Empty(used.Except(reads.SelectMany(read => read.Parts.Select(part => part.Key).Append(read.Key))));
        Assert.All(reads, read => Assert.Equal(9, read.Client));
        Assert.Equal(reads.Length, reads.DistinctBy(read => read.Key).Count());
    }

    private static ClientOperation[] Ask(ClientKind kind)
    {
        var workload = new RoundWorkload(1, kind, new SeededRandom(5));
        return [.. Enumerable.Range(0, 500).Select(i => workload.Next(new ClientOperation { Invoked = i, Client = 1, Key = "", Operation = Operation.Get }))];
    }
}
