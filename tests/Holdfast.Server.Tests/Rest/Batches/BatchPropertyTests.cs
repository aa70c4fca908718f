using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Batches;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Tests.Batches;

/// <summary>What holds for the body of any batch, and for what is left of one that was damaged.</summary>
public sealed class BatchPropertyTests
{
    private const int Count = 10_000;

    [Fact]
    public void A_batch_is_read_as_it_was_written() => Seeds.Each(Count, random =>
    {
        byte[][] operations = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => RandomOperation(random))];
        Assert.Equal(operations, Read(Json(operations, random)));
    });

    [Fact]
    public void A_damaged_batch_is_refused_or_means_what_is_read_of_it() => Seeds.Each(Count, random =>
    {
        byte[][] operations = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => RandomOperation(random))];
        if (Read(Damage.Of(Json(operations, random), random)) is { } read)
        {
            Assert.Equal(read, Read(Json(read, random)));
        }
    });

    /// <summary>The operations as requests, encoded; null when the body is refused.</summary>
    private static byte[][]? Read(byte[] body)
    {
        BatchBody? batch;
        try
        {
            batch = JsonSerializer.Deserialize(body, RestJson.Default.BatchBody);
        }
        catch (JsonException)
        {
            return null;
        }

        var read = new List<byte[]>();
        foreach (OperationBody each in batch?.Ops ?? [])
        {
            if (BatchOperation.Read(each, Limits.DefaultMaxValueBytes, out BatchOperation operation) is not null)
            {
                return null;
            }

            read.Add(Bytes(operation.ToRequest()));
        }

        return [.. read];
    }

    private static byte[] RandomOperation(SeededRandom random)
    {
        var request = new Request { Key = Damage.Bytes(random, 1, 12) };
        var revision = new Revision(1 + (random.NextUInt64() >> random.Next(12, 64)));
        switch (random.Next(6))
        {
            case 0:
                request.Operation = Operation.Put;
                request.Value = Damage.Bytes(random, 0, 30);
                request.Expiry = random.Chance(0.5) ? Expiry.Never : Expiry.After(random.Next(1, int.MaxValue));
                request.Flags = new[] { RequestFlags.None, RequestFlags.IfAbsent, RequestFlags.IfRevision }[random.Next(3)];
                break;
            case 1:
                request.Operation = Operation.Append;
                request.Value = Damage.Bytes(random, 0, 30);
                break;
            case 2:
                request.Operation = Operation.Increment;
                request.Argument = (long)random.NextUInt64() >> random.Next(64);
                break;
            case 3:
                request.Operation = Operation.Delete;
                request.Flags = random.Chance(0.5) ? RequestFlags.None : RequestFlags.IfRevision;
                break;
            case 4:
                request.Operation = Operation.Get;
                break;
            default:
                request.Operation = Operation.Check;
                request.Flags = random.Chance(0.5) ? RequestFlags.IfAbsent : RequestFlags.IfRevision;
                break;
        }

        request.Revision = request.Flags == RequestFlags.IfRevision ? revision : Revision.None;
        return Bytes(request);
    }

    private static byte[] Json(byte[][] operations, SeededRandom random)
    {
        string blank = random.Chance(0.2) ? "\r\n\t" : string.Empty;
        string text = $"{blank}{{\"ops\":[{blank}{string.Join("," + blank, operations.Select(operation => Json(operation, random)))}{blank}]}}{blank}";
        return Encoding.UTF8.GetBytes(text);
    }

    /// <summary>One operation, its members in any order and letter case.</summary>
    private static string Json(byte[] operation, SeededRandom random)
    {
        Assert.Equal(OperationStatus.Done, Request.TryRead(operation, out Request request, out _));
        List<string> members = [$"\"op\":\"{request.Operation.ToString().ToLowerInvariant()}\"", .. Bytes("key", "key_encoding", request.Key, random)];
        if (request.Operation is Operation.Put or Operation.Append)
        {
            members.AddRange(Bytes("value", "encoding", request.Value, random));
        }

        if (request.Operation == Operation.Increment && (request.Argument != 1 || random.Chance(0.5)))
        {
            members.Add($"\"by\":{request.Argument}");
        }

        if (request.Expiry.Kind == ExpiryKind.After)
        {
            long time = request.Expiry.Milliseconds;
            members.Add(random.Chance(0.5) ? $"\"ttl\":{time}" : time % 1000 == 0 ? $"\"ttl\":\"{time / 1000}s\"" : $"\"ttl\":\"{time}ms\"");
        }

        if (request.Operation == Operation.Check)
        {
            members.Add($"\"revision\":{request.Revision}");
        }
        else if (request.Flags != RequestFlags.None)
        {
            members.Add(request.Flags == RequestFlags.IfAbsent && random.Chance(0.5) ? "\"If_Absent\":true" : $"\"if_revision\":{request.Revision}");
        }

        return $"{{{string.Join(',', members.OrderBy(_ => random.NextUInt64()))}}}";
    }

    private static string[] Bytes(string name, string encodingName, ReadOnlySpan<byte> bytes, SeededRandom random) =>
        Utf8.IsValid(bytes) && random.Chance(0.8)
            ? [$"\"{name}\":\"{JsonEncodedText.Encode(bytes, random.Chance(0.5) ? JavaScriptEncoder.Default : JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\""]
            : [$"\"{name}\":\"{Convert.ToBase64String(bytes)}\"", $"\"{encodingName}\":\"base64\""];

    private static byte[] Bytes(in Request request)
    {
        var output = new ArrayBufferWriter<byte>();
        request.Write(output);
        return output.WrittenSpan.ToArray();
    }
}
