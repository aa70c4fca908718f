using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>Reads and all kinds of writes of single keys, most of them few that all clients share. Values are unique, so that a read tells which writes it saw.</summary>
internal sealed class RegisterWorkload(int client, SeededRandom random)
{
    private const int HotKeys = 8;
    private const int WideKeys = 64;
    private const int LongValue = 300;

    private readonly Dictionary<string, ClientOperation> _seen = new(StringComparer.Ordinal);
    private int _values;

    /// <summary>The next operation, at a moment that is given.</summary>
    public ClientOperation Next(ClientOperation moment)
    {
        string key = random.Chance(0.75)
            ? string.Create(CultureInfo.InvariantCulture, $"hot{random.Next(HotKeys)}")
            : string.Create(CultureInfo.InvariantCulture, $"wide/{random.Next(WideKeys)}");
        return OnValue(moment with { Key = key }, isCounter: key is "hot0" or "hot1");
    }

    /// <summary>Learns from an answer.</summary>
    public void Saw(ClientOperation finished)
    {
        foreach (ClientOperation ofKey in finished.TakenApart().Where(ofKey => ofKey.Revision > 0))
        {
            _seen[ofKey.Key] = ofKey;
        }
    }

    private ClientOperation OnValue(ClientOperation operation, bool isCounter)
    {
        string key = operation.Key;
        return random.Next(100) switch
        {
            < 35 => operation,
            < 50 when key[0] == 'w' && random.Chance(0.2) => operation with { Operation = Operation.Put, Value = Large() },
            < 50 => operation with { Operation = Operation.Put, Value = isCounter ? Integer() : Unique() },
            < 65 when isCounter => operation with { Operation = Operation.Increment, Argument = random.Next(-5, 100) },
            < 65 when IsLong(key) => operation with { Operation = Operation.Put, Value = Unique() },
            < 65 => operation with { Operation = Operation.Append, Value = Unique() },
            < 73 => operation with { Operation = Operation.Delete },
            < 79 => operation with { Operation = Operation.Increment, Argument = random.Next(1, 10) },
            < 86 => operation with { Operation = Operation.Put, Value = Unique(), Flags = RequestFlags.IfAbsent },
            < 89 => operation with { Operation = Operation.Delete, Flags = RequestFlags.IfRevision, IfRevision = LastRevision(key) },
            _ => operation with { Operation = Operation.Put, Value = Unique(), Flags = RequestFlags.IfRevision, IfRevision = LastRevision(key) },
        };
    }

    private ulong LastRevision(string key) => _seen.TryGetValue(key, out ClientOperation? seen) ? seen.Revision : 1;

    private bool IsLong(string key) =>
        _seen.TryGetValue(key, out ClientOperation? seen) && Math.Max(seen.Read.Length, seen.Number) > LongValue;

    private string Unique() => string.Create(CultureInfo.InvariantCulture, $"c{client}.{_values++};");

    // Spans many sectors of a disk, so that its write can be torn.
    private string Large() => Unique().PadRight(random.Next(600, 6_000), '.');

    private string Integer() => string.Create(CultureInfo.InvariantCulture, $"{(client * 100_000) + _values++}");
}
