using System.Text;
using Holdfast.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>A command on one key.</summary>
/// <param name="Key">The key, as Holdfast names it: with its database.</param>
/// <param name="Database">The database that it is given in.</param>
/// <param name="Words">The command.</param>
internal readonly record struct KeyCommand(byte[] Key, int Database, RedisWord[] Words)
{
    /// <summary>How much it takes on the wire, about.</summary>
    public long Bytes => Words.Sum(word => word.Bytes.Length + 16L);

    public bool Is(string name) => Ascii.Equals(Words[0].Bytes.Span, name);
}
