using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>The fields that a record can have in a file.</summary>
internal enum RecordField
{
    Unknown,
    Key,
    Value,
    KeyEncoding,
    Encoding,
    TimeToLive,
    Deadline,

    /// <summary>Listings have it; an imported record gets a new one.</summary>
    Revision,
}

/// <summary>Looks up a field by its name, ignoring case.</summary>
internal static class RecordFields
{
    /// <summary>The unit is in the name, because other programs' files have an <c>expires_at</c> in seconds.</summary>
    public const string DeadlineName = "expires_at_ms";

    private static readonly Dictionary<string, RecordField> Names = new(StringComparer.Ordinal)
    {
        ["key"] = RecordField.Key,
        ["value"] = RecordField.Value,
        ["key_encoding"] = RecordField.KeyEncoding,
        ["encoding"] = RecordField.Encoding,
        ["ttl"] = RecordField.TimeToLive,
        [DeadlineName] = RecordField.Deadline,
        ["revision"] = RecordField.Revision,
    };

    private static readonly Dictionary<string, RecordField> LooseNames =
        Names.ToDictionary(name => LooseName.Of(name.Key), name => name.Value, StringComparer.Ordinal);

    /// <summary>The member of a name, and whether it is spelled as <c>export</c> does.</summary>
    public static (RecordField Field, bool Exact) Of(string name) => Names.TryGetValue(name, out RecordField field)
        ? (field, true)
        : (LooseNames.GetValueOrDefault(LooseName.Of(name)), false);
}
