using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Primitives;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Gate;

public sealed class DatabaseRightsTests : HostedTest
{
    private const string Writer = "~shop/* +@read +@write +@connection";

    [Theory]
    [InlineData(Writer, "GET", "/v1/kv/%FFdb1:shop/a", 200)]
    [InlineData(Writer, "PUT", "/v1/kv/%FFdb12:shop/a", 200)]
    [InlineData(Writer, "DELETE", "/v1/kv?prefix=%FFdb1:shop/", 200)]
    [InlineData(Writer, "GET", "/v1/kv/%FFdb1:stock/a", 403)]
    [InlineData(Writer, "GET", "/v1/kv/%FFdb1:%FFdb2:shop/a", 403)]
    [InlineData(Writer, "GET", "/v1/kv/%FFdb16:shop/a", 403)]
    [InlineData(Writer, "DELETE", "/v1/kv?prefix=%FFdb1:", 403)]
    [InlineData(Writer, "DELETE", "/v1/kv?prefix=%FFdb", 403)]
    [InlineData(Writer + " -select", "GET", "/v1/kv/%FFdb1:shop/a", 403)]
    [InlineData("%R~shop/* +@all", "GET", "/v1/kv/%FFdb1:shop/a", 200)]
    [InlineData("%R~shop/* +@all", "PUT", "/v1/kv/%FFdb1:shop/a", 403)]
    public async Task Rules_match_a_key_by_its_name_in_its_database(string rules, string method, string target, int status)
    {
        Seed(rules);
        Answer answer = await Host.SendAsync(method, target, method == "PUT" ? Bytes("2") : null, FakeUsers.As("ada"));
        Assert.Equal(status, answer.Status);
    }

    [Theory]
    [InlineData(Writer, "shop/a")]
    [InlineData("~s*/a +@all", "shop/a stock/a")]
    [InlineData("~*k/a +@all", "stock/a")]
    [InlineData(Writer + " -select", "")]
    public async Task A_database_is_listed_and_counted_by_the_same_rules(string rules, string expected)
    {
        Seed(rules);
        JsonNode listing = JsonNode.Parse((await Host.SendAsync("GET", "/v1/kv?prefix=%FFdb1:", FakeUsers.As("ada"))).Text)!;
        JsonNode count = JsonNode.Parse((await Host.SendAsync("GET", "/v1/kv?prefix=%FFdb1:&count=9", FakeUsers.As("ada"))).Text)!;

        string[] names = [.. listing["items"]!.AsArray().Select(static item => NameOf((string)item!["key"]!))];
        Assert.Equal((expected, names.Length), (string.Join(' ', names), (int)count["keys"]!));
    }

    private static string NameOf(string base64) => Encoding.UTF8.GetString(KeyDatabase.NameOf(Convert.FromBase64String(base64)));

    private void Seed(string rules)
    {
        foreach (int database in (int[])[0, 1, 12])
        {
            Gate.Seed(KeyDatabase.KeyOf(database, "shop/a"u8), Bytes("1"));
            Gate.Seed(KeyDatabase.KeyOf(database, "stock/a"u8), Bytes("1"));
        }

        Users.Set("ada", "on " + rules);
    }
}
