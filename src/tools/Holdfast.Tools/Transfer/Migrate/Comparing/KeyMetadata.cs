using Holdfast.Api;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>What the two servers report about a key before its value is read.</summary>
/// <param name="Key">The key.</param>
/// <param name="Type">Its type at the old server, as TYPE says.</param>
/// <param name="There">When it expires at the old server, in ms since the Unix epoch; negative for never.</param>
/// <param name="Here">When it expires in the cluster.</param>
internal sealed record KeyMetadata(byte[] Key, string Type, long There, long Here)
{
    /// <summary>What stands in the place of a moment where there is no key.</summary>
    public const long Absent = -2;

    public bool IsDocument => Type == KeyType.Json.Name();

    /// <summary>How many bytes or elements the old server has.</summary>
    public long Length { get; set; }

    /// <summary>How many elements to read at once.</summary>
    public int PageElements { get; set; } = ElementPages.Elements;
}
