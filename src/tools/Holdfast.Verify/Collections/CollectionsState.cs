using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>What the keys of a family hold (<see cref="CollectionKeys"/>), in the sequential model that histories are compared with.</summary>
internal readonly struct CollectionsState : IOrderState<CollectionsState>, IEquatable<CollectionsState>
{
    private readonly HeldCollection?[] _held;

    private CollectionsState(HeldCollection?[] held) => _held = held;

    public static CollectionsState Initial { get; } = new(new HeldCollection?[CollectionKeys.MostOfFamily]);

    public int WaysTo(ClientOperation operation) => 1 << MayHaveEnded(operation).Count();

    public bool TryApply(ClientOperation operation, int way, out CollectionsState next)
    {
        var draft = new CollectionDraft((HeldCollection?[])_held.Clone());
        foreach (string key in MayHaveEnded(operation).Where((_, i) => (way & (1 << i)) != 0))
        {
            draft.Remove(key);
        }

        var found = new CollectionsState((HeldCollection?[])draft.Held.Clone());
        next = new CollectionsState(draft.Held);
        if (operation.Operation == Operation.List)
        {
            return ShowsAll(operation, draft);
        }

        bool isKnown = operation.Outcome != OperationOutcome.Unknown;
        IReadOnlyList<ClientOperation> steps = operation.Operation == Operation.Batch ? operation.Parts : [operation];
        for (int i = 0; i < steps.Count; i++)
        {
            string told = CollectionModel.Run(steps[i], draft);
            if (isKnown && told != ToldOf(operation, i))
            {
                return false;
            }
        }

        // What nobody was told of, and changes nothing, can be left out.
        return isKnown || !next.Equals(found);
    }

    public bool Equals(CollectionsState other) => Enumerable.SequenceEqual(_held, other._held);

    public override bool Equals(object? obj) => obj is CollectionsState other && Equals(other);

    public override int GetHashCode() => HashCode.Combine(_held[0], _held[1], _held[2]);

    public override string ToString() => string.Join("; ", _held.Select((held, i) => held is null ? $"{i} absent"
        : $"{i} has {held.Elements.Length}: {string.Join(' ', held.Elements.Take(20).Select(e => e.Value.Length > 0 ? $"{e.Name}={e.Value}" : e.Name))}"));

    // Later operations see the others that may have ended.
    private IEnumerable<string> MayHaveEnded(ClientOperation operation)
    {
        HeldCollection?[] held = _held;
        return KeysOf(operation).Distinct().Where(key => held[CollectionKeys.NumberOf(key)] is { } there && there.EndsFrom <= operation.CompletedAt);
    }

    private static IEnumerable<string> KeysOf(ClientOperation operation) => operation.Operation switch
    {
        Operation.List => CollectionKeys.AllLike(operation.Key),
        Operation.Batch => operation.Parts.SelectMany(KeysOf),
        Operation.Copy or Operation.Rename => [operation.Key, operation.Value],
        _ => operation.Call?.Keys ?? [operation.Key],
    };

    private static string ToldOf(ClientOperation operation, int step)
    {
        if (operation.Operation != Operation.Batch)
        {
            return operation.Call is null ? CollectionModel.Tell(operation.Number > 0) : operation.Read;
        }

        KeyAnswer told = operation.Told[step];
        return operation.Parts[step].Call is null ? CollectionModel.Tell(told.Found) : CollectionCall.TextOf(told.Value);
    }

    private static bool ShowsAll(ClientOperation page, CollectionDraft draft) => CollectionKeys.AllLike(page.Key).All(key =>
    {
        KeyType type = CollectionKeys.TypeOf(key);
        KeyAnswer told = page.Told.FirstOrDefault(told => told.Key == key);
        Element[] shown = told.Found ? CollectionModel.Replay([], told.Value) : [];
        return HeldCollection.Show(type, shown) == HeldCollection.Show(type, draft.Read(key));
    });
}

/// <summary>What the keys of a family are to hold.</summary>
internal sealed class CollectionDraft(HeldCollection?[] held)
{
    public HeldCollection?[] Held => held;

    public bool Has(string key) => held[CollectionKeys.NumberOf(key)] is not null;

    public Element[] Read(string key) => held[CollectionKeys.NumberOf(key)]?.Elements ?? [];

    /// <summary>Gives a key other elements; its deadline stays, and without elements the key goes.</summary>
    public void Write(string key, Element[] elements)
    {
        ref HeldCollection? there = ref held[CollectionKeys.NumberOf(key)];
        there = elements.Length == 0 ? null : new HeldCollection(elements, there?.EndsFrom ?? long.MaxValue);
    }

    /// <summary>Gives a key a result in place of all that it has.</summary>
    public void Replace(string key, Element[] elements)
    {
        Remove(key);
        Write(key, elements);
    }

    public void Remove(string key) => held[CollectionKeys.NumberOf(key)] = null;

    public void Copy(string from, string to) => held[CollectionKeys.NumberOf(to)] = held[CollectionKeys.NumberOf(from)];

    /// <summary>Gives a key another deadline, or none; whether that is a change.</summary>
    public bool End(string key, long from)
    {
        ref HeldCollection? there = ref held[CollectionKeys.NumberOf(key)];
        bool changes = there is not null && (from != long.MaxValue || there.EndsFrom != long.MaxValue);
        there = changes ? new HeldCollection(there!.Elements, from) : there;
        return changes;
    }
}
