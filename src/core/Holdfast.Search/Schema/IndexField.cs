using System.Text;
using Holdfast.Api;

namespace Holdfast.Search;

public enum FieldType : byte
{
    Text,
    Tag,
    Numeric,
    Geo,
    Vector,
}

/// <summary>The options without a value, by their keywords and in the order of <c>FT.INFO</c>.</summary>
[Flags]
public enum FieldOptions
{
    None = 0,
    CaseSensitive = 1 << 0,
    Sortable = 1 << 1,
    Unf = 1 << 2,
    NoStem = 1 << 3,
    NoIndex = 1 << 4,
    WithSuffixTrie = 1 << 5,
    IndexEmpty = 1 << 6,
    IndexMissing = 1 << 7,
}

/// <summary>A field of an index's schema. Immutable.</summary>
public sealed class IndexField
{
    private const double MaxWeight = 1e9;

    internal IndexField(ArgumentCursor arguments, byte number, KeyType keyType)
    {
        (Number, Source) = (number, FieldSource.Parse(arguments.Take("SCHEMA"), keyType));
        Name = arguments.TryTake("AS") ? arguments.TakeText("AS") : Encoding.UTF8.GetString(Source.Identifier);
        Type = (arguments.HasMore ? arguments.TakeKeyword() : throw new SearchException($"Field `{Name}` does not have a type")) switch
        {
            "TEXT" => FieldType.Text,
            "TAG" => FieldType.Tag,
            "NUMERIC" => FieldType.Numeric,
            "GEO" => FieldType.Geo,
            "VECTOR" => FieldType.Vector,
            "GEOSHAPE" => throw SearchException.Unsupported("GEOSHAPE fields"),
            _ => throw new SearchException($"Invalid field type for field `{Name}`"),
        };
        Vector = Type == FieldType.Vector ? new VectorFormat(arguments) : null;
        Separator = keyType == KeyType.Hash ? (byte)',' : null;
        while (TryReadOption(arguments))
        {
        }
    }

    /// <summary>Its position in the schema.</summary>
    public byte Number { get; }

    /// <summary>The name that queries use.</summary>
    public string Name { get; }

    public FieldSource Source { get; }

    public FieldType Type { get; }

    public FieldOptions Options { get; private set; }

    public double Weight { get; private set; } = 1;

    /// <summary>Splits a value into tags; null if each value is one tag.</summary>
    public byte? Separator { get; private set; }

    public VectorFormat? Vector { get; }

    /// <summary>Whether its text is sorted without regard to case. As in Redis, that of a document never is.</summary>
    public bool SortsInLowerCase =>
        Source.Path is null && Has(FieldOptions.Sortable) && !Has(FieldOptions.Unf | FieldOptions.CaseSensitive);

    /// <summary>Whether it has any of these options.</summary>
    public bool Has(FieldOptions options) => (Options & options) != FieldOptions.None;

    private bool TryReadOption(ArgumentCursor arguments)
    {
        if (Type == FieldType.Text && arguments.TryTake("WEIGHT"))
        {
            Weight = arguments.TakeNumber("WEIGHT");
            return Weight is >= 0 and <= MaxWeight ? true : throw ArgumentCursor.Invalid("WEIGHT", "Value is outside acceptable bounds");
        }

        if (Type == FieldType.Tag && arguments.TryTake("SEPARATOR"))
        {
            Separator = arguments.Take("SEPARATOR") is [var one]
                ? one
                : throw new SearchException("Tag separator must be a single character");
            return true;
        }

        FieldOptions allowed = Type switch
        {
            FieldType.Text when arguments.TryTake("PHONETIC") => throw SearchException.Unsupported("PHONETIC"),
            FieldType.Text => ~FieldOptions.CaseSensitive,
            FieldType.Tag => ~FieldOptions.NoStem,
            _ => FieldOptions.Sortable | FieldOptions.Unf | FieldOptions.NoIndex | FieldOptions.IndexMissing,
        };
        FieldOptions found = Array.Find(
            Enum.GetValues<FieldOptions>(), option => (allowed & option) != FieldOptions.None && arguments.TryTake(option.ToString()));
        Options |= found;
        return found != FieldOptions.None;
    }
}
