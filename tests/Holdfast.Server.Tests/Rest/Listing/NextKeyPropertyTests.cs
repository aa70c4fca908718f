using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Listing;
using Holdfast.Rest.Target;
using Holdfast.Rest.Tests.Target;

namespace Holdfast.Rest.Tests.Listing;

/// <summary>What a page gives as <c>next</c>, the next call takes as <c>after</c>.</summary>
public sealed class NextKeyPropertyTests
{
    private const int Count = 10_000;

    [Fact]
    [Trait("Tier", "Extended")]
    public void The_next_page_begins_after_the_key_that_this_one_ends_with() => Seeds.Each(Count, random =>
    {
        byte[] key = RandomKey(random);
        bool asBase64 = random.Chance(0.3);
        string query = $"after={TargetPropertyTests.Encoded(Next(key, asBase64), random, isQuery: true)}" + (asBase64 ? "&key_encoding=base64" : string.Empty);

        Assert.Null(QueryParameters.Parse(query, out QueryParameters parameters));
        Assert.Null(ListingRange.Read(parameters, out ListingRange range));
        Assert.Equal(key, range.Start);
        Assert.True(range.AfterStart);
    });

    [Fact]
    public void A_damaged_next_stands_for_a_key_or_for_none() => Seeds.Each(Count, random =>
    {
        if (NextKey.TryRead(Damage.Of(Next(RandomKey(random), asBase64: false), random), out byte[] key))
        {
            Assert.InRange(key.Length, 1, Limits.MaxKeyBytes);
        }
        else
        {
            Assert.Empty(key);
        }
    });

    /// <summary>Text or not, short or as long as keys may be.</summary>
    private static byte[] RandomKey(SeededRandom random)
    {
        byte[] key = random.Chance(0.02) ? Damage.Bytes(random, Limits.MaxKeyBytes - 2, Limits.MaxKeyBytes + 1) : Damage.Bytes(random, 1, 20);
        return random.Chance(0.5) ? key : [.. key.Select(each => (byte)(each & 0x7F))];
    }

    private static byte[] Next(byte[] key, bool asBase64)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            json.WriteStartObject();
            NextKey.Write(json, key, asBase64);
            json.WriteEndObject();
        }

        using var answer = JsonDocument.Parse(output.WrittenMemory);
        return Encoding.UTF8.GetBytes(answer.RootElement.GetProperty("next").GetString()!);
    }
}
