using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// What a client does with a cache: it writes far more keys than memory holds, some of them in transactions over partitions, reads them and deletes a few. Values are unique. Where only
/// keys that expire may be evicted, all have a deadline that is far away, but for a few that have to last.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="isVolatile">Whether only keys that expire may be evicted.</param>
/// <param name="repetitions">By what nodes know writes again.</param>
/// <param name="random">What is drawn from.</param>
internal sealed class CacheWorkload(int client, bool isVolatile, IReadOnlyList<Repetition> repetitions, SeededRandom random) : IWorkload
{
    private const string Prefix = "cache/";
    private const int Keys = 1_500;
    private const int LastingKeys = 8;

    private int _tags;

    /// <summary>A key by its name.</summary>
    public static string KeyOf(string name) => Prefix + name;

    /// <summary>When a key expires: not within a run.</summary>
    public static Expiry FarAway(SeededRandom random) => Expiry.After(random.Next(3_600_000, 7_200_000));

    public ClientOperation? Next(long moment, long now)
    {
        var asked = new ClientOperation { Invoked = moment, InvokedAt = now, Client = client, Key = SomeKey(), Operation = Operation.Get };
        ClientOperation operation = random.Next(100) switch
        {
            < 40 => asked with { Operation = Operation.Put, Value = Tag().PadRight(random.Next(400), '.'), Expiry = isVolatile ? FarAway(random) : default },
            < 43 => asked with { Operation = Operation.Put, Key = KeyOf($"lasting/{random.Next(LastingKeys)}"), Value = Tag() },
            < 48 => asked with { Operation = Operation.Delete },
            < 68 => Transaction(asked),
            _ => asked,
        };
        return operation.IsWrite ? random.Chance(0.5) ? operation with { Repetition = random.Pick(repetitions) } : operation
            : random.Chance(0.5) ? operation with { MaxStalenessMs = 0 } : operation;
    }

    public void Saw(ClientOperation finished)
    {
    }

    // The length that an append is answered with is that of when it was prepared.
    private ClientOperation Transaction(ClientOperation asked)
    {
        List<ClientOperation> parts = [];
        foreach (string key in Enumerable.Range(0, random.Next(1, 8)).Select(_ => SomeKey()).Prepend(asked.Key).Distinct(StringComparer.Ordinal))
        {
            parts.Add(asked with { Key = key, Operation = Operation.Append, Value = Tag() });
            if (isVolatile)
            {
                parts.Add(asked with { Key = key, Operation = Operation.Expire, Expiry = FarAway(random) });
            }
        }

        return asked with { Operation = Operation.Batch, Flags = RequestFlags.Sequential | (random.Chance(0.7) ? RequestFlags.WithoutRevisions : RequestFlags.None), Parts = parts };
    }

    // Those with low numbers are used far more often.
    private string SomeKey() => KeyOf(random.Next(1 + random.Next(1 + random.Next(Keys))).ToString(CultureInfo.InvariantCulture));

    private string Tag() => string.Create(CultureInfo.InvariantCulture, $"<{client}.{_tags++}>");
}
