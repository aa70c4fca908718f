using System.Text;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Keys;

public sealed class KeyRightsTests
{
    [Theory]
    [InlineData("~app/*", "app/x", KeyAccess.Both, true)]
    [InlineData("~app/*", "ap", KeyAccess.None, false)]
    [InlineData("%R~app/*", "app/x", KeyAccess.Read, true)]
    [InlineData("%R~app/*", "app/x", KeyAccess.Write, false)]
    [InlineData("%R~app/* %W~app/*", "app/x", KeyAccess.Both, false)]
    [InlineData("%W~app/*", "app/x", KeyAccess.None, true)]
    [InlineData("~a?c", "abc", KeyAccess.Both, true)]
    public void One_pattern_must_allow_all_that_is_done_with_a_key(string rules, string key, KeyAccess access, bool allows) =>
        Assert.Equal(allows, Rights(rules).Allows(Bytes(key), access));

    [Theory]
    [InlineData("~app/*", "app/", "app0", true)]
    [InlineData("~app/*", "app/x", "app/y", true)]
    [InlineData("~app/*", "app/", "app1", false)]
    [InlineData("~app/*", "app/", "", false)]
    [InlineData("~app/*", "", "app0", false)]
    [InlineData("~*", "", "", true)]
    [InlineData("%R~*", "", "", false)]
    [InlineData("~a?", "aa", "ab", false)]
    public void A_range_is_allowed_when_one_prefix_has_it_all(string rules, string start, string end, bool allows) =>
        Assert.Equal(allows, Rights(rules).AllowsRange(Bytes(start), Bytes(end), KeyAccess.Write));

    [Theory]
    [InlineData("~app/*", "", "", "app/", "app0")]
    [InlineData("~b* ~d*", "", "", "b", "e")]
    [InlineData("~b* ~d*", "c", "d5", "c", "d5")]
    [InlineData("~b* ~*x", "a", "", "a", "")]
    [InlineData("~b*", "c", "", null, null)]
    [InlineData("%W~b*", "", "", null, null)]
    public void A_listing_leaves_out_where_nothing_can_be_read(string rules, string start, string end, string? first, string? last)
    {
        ReadOnlySpan<byte> from = Bytes(start);
        ReadOnlySpan<byte> to = Bytes(end);
        bool isAny = Rights(rules).TryNarrow(ref from, ref to);
        Assert.Equal(first is not null, isAny);
        if (isAny)
        {
            Assert.Equal((first, last), (Encoding.UTF8.GetString(from), Encoding.UTF8.GetString(to)));
        }
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static KeyRights Rights(string rules) => UserWords.Apply(new User("ada"), rules.Split(' ')).User!.Permissions.Root.Keys;
}
