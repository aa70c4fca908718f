namespace Holdfast.Client;

/// <summary>What to watch, and from where on.</summary>
public sealed record WatchOptions
{
    /// <summary>Only keys that begin with this.</summary>
    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>
    /// Whether changes inside collections and JSON documents are reported, as <see cref="WatchEventKind.Edit"/>. The default is true.
    /// </summary>
    public bool Edits { get; init; } = true;

    /// <summary>
    /// Whether <see cref="Edits"/> include the steps <c>Deadline</c>, <c>Persist</c> and <c>Expire</c> of hash fields. Otherwise an expired
    /// field is reported as a removed one, and deadlines are not reported.
    /// </summary>
    public bool FieldExpiry { get; init; }

    /// <summary>Whether edits are told with all that was done, for who keeps a copy: as <see cref="WatchEvent.Log"/> in the place of <see cref="WatchEvent.Edits"/>.</summary>
    /// <remarks>Each page of a partition's changes then ends with a <see cref="WatchEventKind.Progress"/>.</remarks>
    internal bool Whole { get; init; }

    /// <summary>The <see cref="WatchEvent.Token"/> to go on from; null is from now on.</summary>
    public string? From { get; init; }
}
