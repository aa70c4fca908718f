using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>
/// Reads records from JSON Lines, an array of objects, a response of <c>GET /v1/kv</c>, or one object whose members are the keys.
/// Other tools' dialects are detected by the members of the first object.
/// </summary>
/// <param name="source">The text.</param>
/// <param name="unknown">Counts what is left out.</param>
/// <param name="form">What the file is known to be; null to find out.</param>
internal sealed class JsonRecordReader(JsonSource source, UnknownFields unknown, FileFormat? form)
{
    /// <summary>An object with so many members before a "key" or a "value" has keys of its own.</summary>
    private const int ManyNames = 16;

    private const int MaxHeaderBytes = 1024;

    private JsonDialect? _dialect = form switch { FileFormat.Consul => JsonDialect.Consul, FileFormat.Etcd => JsonDialect.Etcd, _ => null };

    /// <exception cref="BadLineException">Something is no record.</exception>
    public async IAsyncEnumerable<KeyRecord> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await source.TakeAsync('[', cancellationToken))
        {
            await foreach (KeyRecord record in ArrayAsync(cancellationToken))
            {
                yield return record;
            }
        }
        else if (await IsOneObjectAsync(cancellationToken))
        {
            await foreach (KeyRecord record in MembersAsync(cancellationToken))
            {
                yield return record;
            }
        }
        else
        {
            await foreach (KeyRecord record in LinesAsync(cancellationToken))
            {
                yield return record;
            }
        }

        if (await source.PeekAsync(cancellationToken) is not null)
        {
            throw new BadLineException(source.Line, "unexpected text follows the end of the JSON");
        }
    }

    /// <summary>Objects, each on a line of its own, perhaps with a comma behind it.</summary>
    private async IAsyncEnumerable<KeyRecord> LinesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await FindDialectAsync(cancellationToken);
        while (await source.PeekAsync(cancellationToken) is not null)
        {
            KeyRecord record = RecordOf(await source.ReadAsync(cancellationToken));
            yield return await source.TakeLineEndAsync(cancellationToken)
                ? record : throw new BadLineException(source.Line, "unexpected text follows the object");
        }
    }

    /// <summary>The objects of an array that has begun, to its end.</summary>
    private async IAsyncEnumerable<KeyRecord> ArrayAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await FindDialectAsync(cancellationToken);
        while (!await source.TakeAsync(']', cancellationToken))
        {
            KeyRecord record = RecordOf(await source.ReadAsync(cancellationToken));
            await SeparateAsync(']', cancellationToken);
            yield return record;
        }
    }

    /// <summary>The members of an object, each a record; of a listing, the items alone.</summary>
    private async IAsyncEnumerable<KeyRecord> MembersAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isEtcds = form == FileFormat.Etcd || (form is null && IsEtcds((await source.LookAsync(IsEtcds, cancellationToken)).Names));
        bool isListing = isEtcds;
        await source.TakeAsync('{', cancellationToken);
        while (!await source.TakeAsync('}', cancellationToken))
        {
            byte[] name = RecordJson.ReadName(await source.ReadAsync(cancellationToken), source.ValueLine);
            long line = source.ValueLine;
            if (!await source.TakeAsync(':', cancellationToken))
            {
                throw new BadLineException(source.Line, "a ':' is missing");
            }

            if (name.AsSpan().SequenceEqual(isEtcds ? "kvs"u8 : "items"u8) && await source.TakeAsync('[', cancellationToken))
            {
                isListing = true;
                await foreach (KeyRecord record in ArrayAsync(cancellationToken))
                {
                    yield return record;
                }
            }
            else
            {
                ReadOnlySequence<byte> value = await source.ReadAsync(cancellationToken);
                isListing |= form is null && IsHeaderOfEtcd(name, value);
                if (!isListing)
                {
                    yield return RecordJson.ReadMember(name, value, line);
                }
            }

            await SeparateAsync('}', cancellationToken);
        }
    }

    /// <summary>Whether an object with these members is an answer of etcd, whose "kvs" are the records.</summary>
    private static bool IsEtcds(List<string> names) => names.Contains("header") && names.Contains("kvs");

    /// <summary>Whether a member is what an answer of etcd begins with, perhaps without any records.</summary>
    private static bool IsHeaderOfEtcd(ReadOnlySpan<byte> name, in ReadOnlySequence<byte> value) =>
        name.SequenceEqual("header"u8) && value.Length < MaxHeaderBytes && value.ToArray().AsSpan().IndexOf("\"cluster_id\""u8) >= 0;

    /// <summary>Whether the text is one object that is no record itself.</summary>
    private async ValueTask<bool> IsOneObjectAsync(CancellationToken cancellationToken)
    {
        static bool IsRecordField(string name) =>
            name == InventoryRecord.Member || RecordFields.Of(name).Field is RecordField.Key or RecordField.Value;
        (List<string> names, bool isLast) = await source.LookAsync(
            names => names.Exists(IsRecordField) || IsEtcds(names) || names.Count > ManyNames, cancellationToken);
        return isLast && !names.Exists(IsRecordField);
    }

    /// <summary>Finds out by the next object, unless it is known, which program wrote the records.</summary>
    private async ValueTask FindDialectAsync(CancellationToken cancellationToken)
    {
        if (form is null && await source.PeekAsync(cancellationToken) == '{')
        {
            _dialect = JsonDialect.Of((await source.LookAsync(JsonDialect.IsNone, cancellationToken)).Names);
        }
    }

    private async ValueTask SeparateAsync(char end, CancellationToken cancellationToken)
    {
        if (!await source.TakeAsync(',', cancellationToken) && await source.PeekAsync(cancellationToken) != end)
        {
            throw new BadLineException(source.Line, $"a ',' or the closing '{end}' is missing");
        }
    }

    private KeyRecord RecordOf(in ReadOnlySequence<byte> json)
    {
        try
        {
            return RecordJson.Read(json, source.ValueLine, unknown, _dialect);
        }
        catch (BadLineException bad) when (form is null && _dialect is not null)
        {
            throw new BadLineException(bad.Line,
                $"{bad.Message}; the file was read as the output of {_dialect.Program}; if it is plain JSON, add --format json");
        }
    }
}
