namespace Holdfast.Oracle.Protocol;

/// <summary>A RESP2 or RESP3 value.</summary>
/// <param name="Type">Its first byte on the wire.</param>
/// <param name="Text">The content of a simple value, one character per byte. Null for aggregates and nulls.</param>
/// <param name="Items">The elements of an aggregate. A map has its keys and values in turn.</param>
internal sealed record Reply(char Type, string? Text = null, Reply[]? Items = null)
{
    public static Reply Ok { get; } = new('+', "OK");

    public static Reply Queued { get; } = new('+', "QUEUED");

    public bool IsNull => Text is null && Items is null;

    /// <summary>What an aborted transaction and a blocking command that timed out return.</summary>
    public static Reply NullArray(int protocol) => new(protocol == 2 ? '*' : '_');

    public bool IsError(string prefix) => Type == '-' && Text!.StartsWith(prefix, StringComparison.Ordinal);

    public bool Equals(Reply? other) =>
        other is not null && Type == other.Type && Text == other.Text
        && (Items is null ? other.Items is null : other.Items is not null && Items.SequenceEqual(other.Items));

    public override int GetHashCode() => HashCode.Combine(Type, Text, Items?.Length);

    public override string ToString() => this switch
    {
        { IsNull: true } => $"{Type}null",
        { Items: { } items } => $"{(Type == '*' ? "" : Type)}[{string.Join(", ", items.AsEnumerable())}]",
        { Type: '$' } => $"\"{Text}\"",
        _ => $"{Type}{Text}",
    };
}
