using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Etcd;

/// <summary>
/// Reads the JSON of one range response, one key at a time. The gateway writes 64-bit numbers as strings and etcdctl as numbers. Both
/// leave out zeros.
/// </summary>
internal sealed class EtcdRangeReader(PipeReader text)
{
    private const int MaxItemBytes = 2 * SpaceLimits.MaxRequestBytes;

    private readonly JsonSource _json = new(text, MaxItemBytes);

    /// <summary>The revision in the header. Like the next two, it is known once all keys have been read.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether a limit left keys out.</summary>
    public bool HasMore { get; private set; }

    /// <summary>The number of keys in the range, regardless of a limit.</summary>
    public long Count { get; private set; }

    /// <summary>A 64-bit field of an object; zero if it is absent.</summary>
    public static long NumberOf(JsonElement owner, string name) => owner.TryGetProperty(name, out JsonElement field) ? NumberOf(field) : 0;

    /// <exception cref="BadLineException">The text is not a complete range response.</exception>
    public async IAsyncEnumerable<SpaceKeyValue> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await ExpectAsync('{', cancellationToken);
        do
        {
            string? name = await ReadAsync(static name => name.GetString(), cancellationToken);
            await ExpectAsync(':', cancellationToken);
            if (name is not "kvs")
            {
                await ReadAsync(field => Take(name, field), cancellationToken);
                continue;
            }

            await ExpectAsync('[', cancellationToken);
            while (!await _json.TakeAsync(']', cancellationToken))
            {
                yield return await ReadAsync(KeyValueOf, cancellationToken);
                await _json.TakeAsync(',', cancellationToken);
            }
        }
        while (await _json.TakeAsync(',', cancellationToken));
        await ExpectAsync('}', cancellationToken);
        if (Revision <= 0 || await _json.PeekAsync(cancellationToken) is not null)
        {
            throw new BadLineException(_json.Line, "expected one response with a revision in its header");
        }
    }

    private static long NumberOf(JsonElement number) => number.ValueKind == JsonValueKind.String
        ? long.Parse(number.GetString()!, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture)
        : number.GetInt64();

    private static SpaceKeyValue KeyValueOf(JsonElement item) => new(
        BytesOf(item, "key"), BytesOf(item, "value"), NumberOf(item, "create_revision"), NumberOf(item, "mod_revision"),
        NumberOf(item, "version"), NumberOf(item, "lease"));

    private static byte[] BytesOf(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out JsonElement field) ? field.GetBytesFromBase64() : [];

    private bool Take(string? name, JsonElement field)
    {
        Revision = name is "header" ? NumberOf(field, "revision") : Revision;
        HasMore = name is "more" ? field.GetBoolean() : HasMore;
        Count = name is "count" ? NumberOf(field) : Count;
        return true;
    }

    private async ValueTask<T> ReadAsync<T>(Func<JsonElement, T> convert, CancellationToken cancellationToken)
    {
        ReadOnlySequence<byte> json = await _json.ReadAsync(cancellationToken);
        try
        {
            using var document = JsonDocument.Parse(json);
            return convert(document.RootElement);
        }
        catch (Exception wrong) when (wrong is JsonException or FormatException or InvalidOperationException or OverflowException)
        {
            throw new BadLineException(_json.ValueLine, "a field doesn't have the form that etcd gives it");
        }
    }

    private async ValueTask ExpectAsync(char sign, CancellationToken cancellationToken)
    {
        if (!await _json.TakeAsync(sign, cancellationToken))
        {
            throw new BadLineException(_json.Line, $"a '{sign}' is missing");
        }
    }
}
