using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Tests.Files;

/// <summary>Lists, sets, sorted sets, hashes and streams in files of records.</summary>
public partial class CollectionFormatTests
{
    [Theory]
    [InlineData("""{"key":"k","list":["a","b",""]}""")]
    [InlineData("""{"key":"k","set":["a"],"ttl":5000}""")]
    [InlineData("""{"key":"k","hash":{"f":"line\nend","":"é"}}""")]
    [InlineData("""{"key":"k","hash":{"f":"v","g":"w"},"field_ttl":{"g":5000},"ttl":9000}""")]
    [InlineData("""{"key":"k","hash":{"/w==":"AA=="},"encoding":"base64","field_ttl":{"/w==":5000}}""")]
    [InlineData("""{"key":"k","zset":{"a":-1.5,"b":"inf","c":0.1}}""")]
    [InlineData("""{"key":"k","hash":{"/w==":"AA=="},"encoding":"base64"}""")]
    [InlineData("""{"key":"/w==","key_encoding":"base64","list":["c"],"from":70000}""")]
    [InlineData("""{"key":"k","stream":[{"part":"entry","id":"1-0","fields":["YQ==","/w=="],"encoding":"base64"},{"part":"counters","last_id":"2-0","max_deleted_id":"2-0","entries_added":2}]}""")]
    [InlineData("""{"key":"k","stream":[{"part":"group","group":"g","last_id":"0-0","entries_read":null},{"part":"consumer","group":"g","consumer":"c","seen_ms":5}],"from":70000}""")]
    [InlineData("""{"key":"k","stream":[{"part":"pending","group":"g","id":"1-0","consumer":"c","delivered_ms":5,"deliveries":2}],"from":70000}""")]
    public async Task What_is_read_is_written_the_same(string line)
    {
        KeyRecord record = Assert.Single(await ReadAsync(line));
        long from = line.Contains("from", StringComparison.Ordinal) ? 70000 : 0;
        Assert.Equal(line + "\n", AbsoluteTimes().Replace(Written(record, from), ""));
    }

    [Fact]
    public async Task Absolute_times_replace_the_ttls()
    {
        KeyRecord record = Assert.Single(await ReadAsync(
            """{"key":"k","hash":{"f":"v"},"field_ttl":{"f":5},"field_ttl_since_ms":1000,"ttl":7,"expires_at_ms":9000000000000}"""));
        Assert.Equal((null, 9000000000000, false), (record.TimeToLive, record.DeadlineMs, record.HasFieldTtls));
        Assert.Contains("""{"f":1005}""", Written(record, from: 0), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"key":"k","set":["a"],"expires_at_ms":1.8E+12}""", "whole number of milliseconds")]
    [InlineData("""{"$holdfast":{"item":"functions","name":"shop"}}""", "is damaged")]
    [InlineData("""{"$holdfast":{"item":"future","name":"shop"}}""", "newer version")]
    [InlineData("""{"key":"k","list":{"a":1}}""", "\"list\" must be a JSON array")]
    [InlineData("""{"key":"k","hash":["a"]}""", "\"hash\" must be a JSON object")]
    [InlineData("""{"key":"k","hash":{"f":"v"},"field_ttl":{"g":5}}""", "names the field g")]
    [InlineData("""{"key":"k","hash":{"f":"v"},"field_ttl":{"f":0}}""", "must be a positive number")]
    [InlineData("""{"key":"k","set":["f"],"field_ttl":{"f":5}}""", "in a record that has a \"hash\"")]
    [InlineData("""{"key":"k","set":[null]}""", "an element is not a string or a number")]
    [InlineData("""{"key":"k","set":["\ud83d"]}""", "UTF-8")]
    [InlineData("""{"key":"k","set":["?"],"encoding":"base64"}""", "an element is not base64")]
    [InlineData("""{"key":"k","zset":{"a":"nan"}}""", "a score is not a number")]
    [InlineData("""{"key":"k","list":["a"],"from":1.5}""", "\"from\" must be a non-negative integer")]
    [InlineData("""{"key":"k","LIST":["a"]}""", "the \"value\" is missing")]
    [InlineData("""{"key":"k","stream":["a"]}""", "a stream item must be a JSON object")]
    [InlineData("""{"key":"k","stream":[{"part":"owned"}]}""", "must be entry, counters")]
    [InlineData("""{"key":"k","stream":[{"fields":["a",1]}]}""", "is missing its \"id\"")]
    [InlineData("""{"key":"k","stream":[{"id":"*","fields":["a",1]}]}""", "\"id\" must be a stream ID")]
    [InlineData("""{"key":"k","stream":[{"id":"1-0","fields":["a"]}]}""", "not pairs of names and values")]
    [InlineData("""{"key":"k","stream":[{"id":"2-0","fields":["a",1]},{"id":"2-0","fields":["a",1]}]}""", "must have an ID above 2-0")]
    [InlineData("""{"key":"k","stream":[{"id":"2-0","fields":["a",1]},{"part":"counters","last_id":"1-0","max_deleted_id":"0-0"}]}""", "match its entries: the last ID or the entry count is too low")]
    [InlineData("""{"key":"k","stream":[{"part":"group","group":"g","last_id":"0"},{"id":"2-0","fields":["a",1]}]}""", "must be in this order")]
    [InlineData("""{"key":"k","stream":[{"part":"consumer","group":"g","consumer":"c"}]}""", "belongs to an unknown group")]
    [InlineData("""{"key":"k","stream":[{"part":"pending","group":"g","consumer":"c","id":"1-0"}]}""",
        "pending entry 1-0 belongs to an unknown consumer")]
    public async Task What_is_no_collection_is_refused(string line, string why)
    {
        BadLineException refused = await Assert.ThrowsAsync<BadLineException>(() => ReadAsync(line));
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_counters_of_a_stream_follow_from_its_entries_where_they_are_missing() => Assert.Equal(
        """{"key":"k","stream":[{"part":"entry","id":"5-0","fields":["a","1"]},{"part":"counters","last_id":"5-0","max_deleted_id":"0-0","entries_added":1}]}""" + "\n",
        Written(Assert.Single(await ReadAsync("""{"key":"k","stream":[{"id":5,"fields":["a",1]}]}""")), from: 0));

    [Fact]
    public async Task Beside_a_value_they_are_fields_like_others()
    {
        var unknown = new UnknownFields();
        KeyRecord record = Assert.Single(await ReadAsync("""{"key":"k","list":["\ud83d"],"from":1,"value":"v"}""", unknown));
        Assert.Equal((KeyType.String, "v"), (record.Type, Encoding.UTF8.GetString(record.Value)));
        Assert.Equal("\"list\" (1×), \"from\" (1×)", unknown.ToString());
    }

    private static async Task<List<KeyRecord>> ReadAsync(string text, UnknownFields? unknown = null)
    {
        var records = new List<KeyRecord>();
        await foreach (KeyRecord record in (await ImportReader.OpenAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), new ImportSource(), unknown ?? new UnknownFields(), default)).Records)
        {
            records.Add(record);
        }

        return records;
    }

    private static string Written(KeyRecord record, long from)
    {
        var output = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(output, JsonOutput.Readable);
        CollectionFormat.Write(output, writer, record.Key, record.Value, from, record.TimeToLive, nowMs: 0);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    [GeneratedRegex(""","(expires_at_ms|field_ttl_since_ms)":[0-9]+""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex AbsoluteTimes();
}
