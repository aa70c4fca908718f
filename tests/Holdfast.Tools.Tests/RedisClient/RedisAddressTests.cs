using Holdfast.RedisClient;

namespace Holdfast.Redis.Tests;

public sealed class RedisAddressTests
{
    [Theory]
    [InlineData("redis://cache", "redis://cache:6379", null, null, 0)]
    [InlineData("cache:7000", "redis://cache:7000", null, null, 0)]
    [InlineData("redis://:p%40ss@10.0.0.1:7000/3", "redis://10.0.0.1:7000", null, "p@ss", 3)]
    [InlineData(" rediss://ann:secret@[::1]:7000/ ", "rediss://[::1]:7000", "ann", "secret", 0)]
    public void An_address_is_read_as_other_programs_write_it(string text, string shown, string? user, string? secret, int database)
    {
        var address = RedisAddress.Parse(text);
        Assert.Equal((shown, user, secret, database), (address.ToString(), address.User, address.Secret, address.Database));
    }

    [Theory]
    [InlineData("")]
    [InlineData("http://:hidden@cache:80")]
    [InlineData("redis://:hidden@cache/users")]
    [InlineData("redis://:hidden@")]
    public void What_is_no_address_is_told_without_its_password(string text) =>
        Assert.DoesNotContain("hidden", Assert.Throws<FormatException>(() => RedisAddress.Parse(text)).Message, StringComparison.Ordinal);
}
