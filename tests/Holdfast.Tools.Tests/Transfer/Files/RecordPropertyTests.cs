using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Primitives;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Tests.Files;

/// <summary>What holds for any file of records, in every form that <c>import</c> reads, and for what is left of one that was damaged.</summary>
public sealed class RecordPropertyTests
{
    /// <summary>Far in the future, so that no key has expired when it is read.</summary>
    private const long NowMs = 9_000_000_000_000;

    private static readonly int Count = LongRun.Count(600, 3_000);

    [Fact]
    public void Records_are_read_as_they_were_exported() => Seeds.Each(Count, random =>
    {
        var file = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(file, JsonOutput.Readable);
        string[] written = [.. Enumerable.Range(1, random.Next(4)).Select(line =>
        {
            byte[] key = Damage.Bytes(random, 1, 12);
            byte[] value = random.Chance(0.5) ? Damage.Bytes(random, 0, 40) : Encoding.UTF8.GetBytes(RecordFile.Text(random, 0));
            TimeSpan? timeToLive = random.Chance(0.5) ? TimeSpan.FromMilliseconds(random.Next(1, int.MaxValue)) : null;
            RecordJson.Write(file, writer, key, value, timeToLive, NowMs);
            return Describe(new KeyRecord(key, value, null, line) { DeadlineMs = NowMs + (long?)timeToLive?.TotalMilliseconds ?? 0 });
        })];

        Assert.Equal(written, Read(file.WrittenSpan.ToArray(), random));
    });

    [Fact]
    public void Records_of_every_form_layout_and_encoding_are_read_with_their_lines() => Seeds.Each(Count, random =>
    {
        var file = RecordFile.Random(random);
        Assert.Equal(file.Records.Select(Describe), Read(file.ToBytes(random), random));
    });

    [Fact]
    public void A_damaged_file_is_refused_with_a_reason_or_read_the_same_however_it_comes() => Seeds.Each(Count, random =>
    {
        byte[] bytes = Damage.Of(RecordFile.Random(random).ToBytes(random), random);
        List<string> whole = Read(bytes, pieces: null);
        List<string> pieces = Read(bytes, random);
        if (whole is not [.., nameof(InvalidTextException)])
        {
            // Otherwise what stands before the damage is read or not, as it comes together with it or not.
            Assert.Equal(whole, pieces);
        }
    });

    /// <summary>The records, and last why there are no more.</summary>
    /// <param name="bytes">The file.</param>
    /// <param name="pieces">Cuts it into pieces; null for one.</param>
    private static List<string> Read(byte[] bytes, SeededRandom? pieces)
    {
        var read = new List<string>();
        var unknown = new UnknownFields();
        try
        {
            using var input = new PiecewiseStream(bytes, pieces);
            foreach (KeyRecord record in ImportReader.OpenAsync(input, new ImportSource(), unknown, CancellationToken.None).GetAwaiter().GetResult().Records.ToBlockingEnumerable())
            {
                read.Add(Describe(record));
            }
        }
        catch (BadLineException exception)
        {
            read.Add($"line {exception.Line}: {exception.Message}");
        }
        catch (Exception exception) when (exception is FormatException or InvalidDataException or InvalidTextException)
        {
            read.Add(exception.GetType().Name);
        }

        if (!unknown.IsEmpty)
        {
            read.Add(unknown.ToString());
        }

        return read;
    }

    private static string Describe(KeyRecord record) =>
        $"{record.Line}: {PlainText.Of(record.Key)} = {PlainText.Of(record.Value)}, {record.TimeToLive} {record.DeadlineMs}";
}
