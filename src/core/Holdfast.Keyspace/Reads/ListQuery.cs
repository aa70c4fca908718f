namespace Holdfast.Keyspace;

/// <summary>Which pairs a <see cref="KeyspaceState.List"/> gives, in the order of unsigned key bytes.</summary>
public readonly ref struct ListQuery
{
    /// <summary>All pairs.</summary>
    public ListQuery()
    {
    }

    /// <summary>The first key; empty for the first there is.</summary>
    public ReadOnlySpan<byte> Start { get; init; }

    /// <summary>Whether <see cref="Start"/> itself is left out.</summary>
    public bool StartExclusive { get; init; }

    /// <summary>The key before which to stop; empty for none.</summary>
    public ReadOnlySpan<byte> End { get; init; }

    /// <summary>The most pairs to give.</summary>
    public int Limit { get; init; } = int.MaxValue;

    /// <summary>
    /// Stops once the keys (and values, unless <see cref="KeysOnly"/>) given add up to this many bytes: at most one pair goes
    /// beyond, and one is always given.
    /// </summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// Stops once so many keys were passed over, since their deadline has passed or they are newer than the cut that is read;
    /// <see cref="ListResult.NextKey"/> then says where to go on. Without it a list may take long when there are very many of them.
    /// </summary>
    public int MaxSkipped { get; init; } = int.MaxValue;

    /// <summary>The most bytes of each value that count: whoever sees the pairs takes no more of them.</summary>
    public int ShownBytes { get; init; } = int.MaxValue;

    /// <summary>Whether values are left empty and not counted.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether keys that hold no string are passed over.</summary>
    public bool StringsOnly { get; init; }

    /// <summary>Whether spaces are included. Their drafts never are.</summary>
    public bool WithSpaces { get; init; }

    /// <summary>Whether what collections hold counts as values do. After a long one it stops (<see cref="ValueView.IsLong"/>).</summary>
    public bool WithElements { get; init; }

    /// <summary>Whether a page ends after these pairs.</summary>
    internal bool IsFull(int count, long bytes) => count >= Limit || (count > 0 && bytes >= MaxBytes);
}

/// <summary>What a <see cref="KeyspaceState.List"/> gave.</summary>
/// <param name="Count">The number of pairs.</param>
/// <param name="Bytes">The bytes of their keys, and values where given.</param>
/// <param name="More">
/// Whether the range may hold more: go on at <see cref="NextKey"/> if there is one, else after the last key given.
/// </param>
public readonly record struct ListResult(int Count, long Bytes, bool More)
{
    /// <summary>Where to go on, that key included, after <see cref="ListQuery.MaxSkipped"/>; else empty.</summary>
    public ReadOnlyMemory<byte> NextKey { get; init; }
}
