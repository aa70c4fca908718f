using Holdfast.Api;
using Holdfast.Json;

namespace Holdfast.Search;

/// <summary>Where a value is in a key: a field of a hash, or a path in a document.</summary>
/// <param name="Identifier">The field's name or the path's text.</param>
/// <param name="Path">Null for a hash.</param>
public sealed record FieldSource(byte[] Identifier, DocumentPath? Path)
{
    internal static FieldSource Parse(byte[] identifier, KeyType type)
    {
        try
        {
            return new(identifier, type == KeyType.Json ? new DocumentPath(identifier) : null);
        }
        catch (DocumentException invalid)
        {
            throw new SearchException($"Invalid JSONPath '{SearchException.Quote(identifier)}': {invalid.Message}");
        }
    }
}
