using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.TestKit.Nodes;
using Holdfast.Transfer.Files;

namespace Holdfast.Transfer.Tests.Files;

/// <summary>Dumps that servers wrote: each with the same keys, in all forms that they have for them.</summary>
public sealed class RdbRecordReaderTests
{
    private const string Keys = """
        bytes\xFF = \x00\xFF
        expires = 2100, until 4102444800000
        hash/large = hash f:v g:w h:x, until 4102444800000
        hash/small = hash f:v n:5
        list/long = list zzzz…
        list/small = list a 1 b
        number = 12345
        packed = ababababa…
        set/large = set a: b: c:
        set/numbers = set 1: 2: 300000:
        set/small = set a: b:
        stream = stream consumer:g:c:T counters:T-0:1 entry:T-0:a:b group:g:T-0:1 pending:g:c:T-0:1:T
        text = hello
        zset/large = zset a:1 b:-2.5 c:-Infinity
        zset/small = zset a:1 b:2.5 c:Infinity
        \xFFdb3:three = 3
        """;

    private const string Fields = """
        fields/large = hash f:v@T g:w h:x
        fields/small = hash f:v@T g:w
        """;

    [Theory]
    [InlineData("redis-7.0.15.rdb", false)]
    [InlineData("redis-8.8.0.rdb", true)]
    [InlineData("valkey-9.1.0.rdb", true)]
    public async Task All_keys_and_function_libraries_are_read(string file, bool hasFields)
    {
        var unknown = new UnknownFields();
        string[] expected = [.. (hasFields ? $"{Keys}\n{Fields}" : Keys).Split('\n')];
        Assert.Equal(expected.Order(StringComparer.Ordinal), (await ReadAsync(Read(file), unknown)).Order(StringComparer.Ordinal));
        ImportContent content = await ImportReader.OpenAsync(new MemoryStream(Read(file)), new ImportSource(), unknown, default);
        Assert.Single(await content.Records.Where(static record => record.Other?.Code is not null).ToListAsync());
    }

    [Fact]
    public async Task It_may_be_compressed()
    {
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            await gzip.WriteAsync(Read("redis-7.0.15.rdb"));
        }

        Assert.Equal(Keys.Split('\n').Length, (await ReadAsync(packed.ToArray(), new UnknownFields())).Count);
    }

    [Theory]
    [InlineData("redis-7.0.15.rdb")]
    [InlineData("redis-8.8.0.rdb")]
    [InlineData("valkey-9.1.0.rdb")]
    [Trait("Tier", "Extended")]
    public async Task A_file_that_was_cut_off_or_damaged_anywhere_gives_nothing(string name)
    {
        byte[] file = Read(name);
        for (int i = 9; i < file.Length; i++)
        {
            await RefusesAsync(file[..i]);
            byte[] damaged = [.. file];
            damaged[i] ^= (byte)(1 << (i % 8));
            await RefusesAsync(damaged);
        }

        RdbFormatException newer = await RefusesAsync([.. "REDIS0099"u8, .. file[9..]]);
        Assert.Equal((0, "it has RDB version 99, but this Holdfast version supports only up to 15; upgrade Holdfast"), (newer.Offset, newer.Message));
        RdbFormatException more = await RefusesAsync([.. file, .. "*1\r\n"u8]);
        Assert.Equal(file.Length, more.Offset);
    }

    [Fact]
    public async Task A_large_collection_comes_in_parts_that_belong_together()
    {
        const int Count = 100_000;
        var file = new List<byte>([.. "REDIS0010"u8, 1, 1, (byte)'l', 0x80]);
        byte[] count = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(count, Count);
        file.AddRange(count);
        for (int i = 0; i < Count; i++)
        {
            byte[] element = Encoding.ASCII.GetBytes($"an element of some length: {i:D8}");
            file.Add((byte)element.Length);
            file.AddRange(element);
        }

        file.AddRange([255, .. new byte[8]]);
        List<string> elements = [];
        int parts = 0;
        await foreach (KeyRecord record in (await ImportReader.OpenAsync(new MemoryStream([.. file]), new ImportSource(), new UnknownFields(), default)).Records)
        {
            CollectionText.Add(record.Value, elements);
            parts++;
        }

        Assert.True(parts > 2);
        Assert.Equal(Enumerable.Range(0, Count).Select(i => $"an element of some length: {i:D8}"), elements);
    }

    [Fact]
    public async Task No_part_is_taken_of_a_large_collection_that_has_expired()
    {
        byte[] element = [0x80, 0, 0x10, 0, 0, .. new byte[1 << 20]];
        byte[] file = [.. "REDIS0010"u8, 252, 1, .. new byte[7], 1, 1, (byte)'l', 3, .. element, .. element, .. element, 0, 1, (byte)'k', 1, (byte)'v', 255, .. new byte[8]];
        Assert.Equal(["k = v"], await ReadAsync(file, new UnknownFields()));
    }

    private static byte[] Read(string name)
    {
        using Stream fixture = typeof(RdbRecordReaderTests).Assembly.GetManifestResourceStream(name)!;
        byte[] bytes = new byte[fixture.Length];
        fixture.ReadExactly(bytes);
        return bytes;
    }

    private static async Task<RdbFormatException> RefusesAsync(byte[] file)
    {
        List<string> read = [];
        RdbFormatException refusal = await Assert.ThrowsAsync<RdbFormatException>(async () => read = await ReadAsync(file, new UnknownFields()));
        Assert.Empty(read);
        return refusal;
    }

    private static async Task<List<string>> ReadAsync(byte[] file, UnknownFields unknown)
    {
        List<string> records = [];
        ImportContent content = await ImportReader.OpenAsync(new MemoryStream(file), new ImportSource(), unknown, default);
        await foreach (KeyRecord record in content.Records.Where(static record => record.Other is null))
        {
            List<string> elements = [];
            if (record.Type != KeyType.String)
            {
                CollectionText.Add(record.Value, elements);
            }

            string value = record.Type == KeyType.String ? Text(record.Value) : CollectionText.Of(record.Type, elements);

            // Each server made its stream at another time.
            value = Regex.Replace(value, @"\d{13}", "T", RegexOptions.NonBacktracking);
            value = value.Length < 100 ? value : $"{value[..9]}…";
            records.Add($"{Text(record.Key)} = {value}{(record.DeadlineMs > 0 ? $", until {record.DeadlineMs}" : "")}");
        }

        return records;
    }

    private static string Text(byte[] bytes) => string.Concat(bytes.Select(b => b is > 31 and < 127 ? ((char)b).ToString() : $"\\x{b:X2}"));
}
