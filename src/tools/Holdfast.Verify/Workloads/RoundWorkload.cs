using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>What a client can do.</summary>
internal enum ClientKind
{
    /// <summary>It works with strings, and knows conditions and revisions.</summary>
    Strings,

    /// <summary>It speaks the Redis protocol, which tells no revisions and knows no conditions on them.</summary>
    Redis,

    /// <summary>It works with lists, sets, sorted sets and hashes.</summary>
    Collections,

    /// <summary>It only reads strings.</summary>
    Reader,
}

/// <summary>What a client does in a round on real nodes: with registers, with the lists, counters and banks of <see cref="SharedKeys"/>, or with collections.</summary>
internal sealed class RoundWorkload(int client, ClientKind kind, SeededRandom random)
{
    private readonly RegisterWorkload _registers = new(client, random);
    private readonly SharedWorkload _shared = new(client, random);
    private readonly CollectionWorkload _collections = new(client, random);

    /// <summary>The next operation, at a moment that is given.</summary>
    public ClientOperation Next(ClientOperation moment)
    {
        ClientOperation operation = Draw(moment);
        while (!CanAsk(operation))
        {
            operation = Draw(moment);
        }

        return operation.IsWrite ? operation with { Repetition = random.Chance(0.5) ? Repetition.Token : Repetition.None }
            : operation with { MaxStalenessMs = operation.IsOfOneKey && random.Chance(0.3) ? 0 : null };
    }

    /// <summary>Learns from an answer.</summary>
    public void Saw(ClientOperation finished)
    {
        if (SharedKeys.IsRegister(finished.Key))
        {
            _registers.Saw(finished);
        }
        else if (!CollectionKeys.Has(finished.Key))
        {
            _shared.Saw(finished);
        }
    }

    /// <summary>Reads all that a history is about, once all others have ended.</summary>
    public static IEnumerable<ClientOperation> ReadAll(IEnumerable<ClientOperation> history, int reader) => history
        .Where(operation => operation.Operation != Operation.List)
        .SelectMany(KeysOf)
        .Distinct(StringComparer.Ordinal)
        .Order(StringComparer.Ordinal)
        .Select(key => new ClientOperation { Invoked = 0, Client = reader, Key = key, Operation = Operation.Get })
        .Select(get => CollectionKeys.Has(get.Key) ? CollectionWorkload.ReadAll(get, get.Key)
            : SharedKeys.IsBank(get.Key) ? SharedWorkload.ReadAll(get, get.Key)
            : get);

    private static IEnumerable<string> KeysOf(ClientOperation operation) =>
        CollectionKeys.Has(operation.Key) ? CollectionKeys.AllLike(operation.Key)
        : SharedKeys.IsBank(operation.Key) ? [SharedKeys.BankOf(operation.Key)]
        : operation.TakenApart().Select(part => part.Key);

    private ClientOperation Draw(ClientOperation moment) => kind switch
    {
        ClientKind.Collections => _collections.Next(moment),
        ClientKind.Strings or ClientKind.Reader when random.Chance(0.55) => _registers.Next(moment),
        _ => _shared.Next(moment),
    };

    private bool CanAsk(ClientOperation operation) => kind switch
    {
        // Nobody knows here when a key has to end, and a listing of a moment takes many requests.
        ClientKind.Collections => operation.Operation is not (Operation.Expire or Operation.List),

        ClientKind.Reader => operation is { IsOfOneKey: true, IsWrite: false },

        // A command of a transaction that fails does not undo the others.
        ClientKind.Redis => operation.Operation != Operation.List
            && operation.Parts.All(part => part.Operation != Operation.Check && !(part.Operation == Operation.Increment && SharedKeys.IsList(part.Key))),
        _ => true,
    };
}
