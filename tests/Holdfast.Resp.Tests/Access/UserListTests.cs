using Holdfast.Access;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class UserListTests
{
    [Fact]
    public void ACL_LIST_formats_the_rules_of_a_user_once()
    {
        var users = new FakeUsers();
        User user = FakeUsers.Named("ada", string.Join(' ', Enumerable.Range(0, 200).Select(static i => $"~{i}")));
        users.Set(user);
        using FakeConnection client = new FakeNode(access: users.Access).Connect();
        Assert.Contains("~199", client.Call("ACL", "LIST"), StringComparison.Ordinal);

        Assert.InRange(BytesOf(() => client.Call("ACL", "LIST")), 1, 2 * BytesOf(() => user.Words));
    }

    private static long BytesOf(Func<object> action)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        _ = action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
