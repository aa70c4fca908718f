using System.Net.Sockets;
using Holdfast.Net.Portable;

namespace Holdfast.Net.Tests.Portable;

public sealed class SelectListsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Sockets_that_Select_must_not_get_are_still_reported(int unsafeCount)
    {
        using var first = new WakeSocket();
        using var second = new WakeSocket();
        nint[] highest = [.. new[] { first.Socket.Handle, second.Socket.Handle }.OrderDescending().Take(unsafeCount)];
        var lists = new SelectLists(fd => highest.Contains(fd));

        foreach (WakeSocket signaled in new[] { first, second })
        {
            signaled.Signal();
            Assert.True(signaled.Socket.Poll(-1, SelectMode.SelectRead));
            lists.Clear();
            lists.Read.AddRange([first.Socket, second.Socket]);

            lists.Select(timeoutMicros: -1);

            Assert.Same(signaled.Socket, Assert.Single(lists.Read));
            signaled.Reset();
        }
    }
}
