using System.Text;

namespace Holdfast.Resp.Commands;

/// <summary>The families of commands that Redis 8 or a module provides, and Holdfast doesn't.</summary>
internal static class UnsupportedFamilies
{
    private const int MaxNameBytes = 64;

    private static readonly string[] Arrays =
        "COUNT DEL DELRANGE GET GETRANGE GREP INFO INSERT LASTITEMS LEN MGET MSET NEXT OP RING SCAN SEEK SET".Split(' ');

    private static readonly string[] VectorSets =
        "ADD CARD DIM EMB GETATTR INFO ISMEMBER LINKS RANDMEMBER RANGE REM SETATTR SIM".Split(' ');

    /// <summary>The name of a command's family; null if it belongs to none.</summary>
    public static string? Find(ReadOnlySpan<byte> command)
    {
        string name = command.Length > MaxNameBytes ? "" : Encoding.Latin1.GetString(command).ToUpperInvariant();
        return name.Split('.') switch
        {
            ["FT", ['S', 'U', 'G', ..]] => "suggestion",
            ["FT", ['S', 'Y', 'N', ..]] => "synonym",
            ["FT", "SPELLCHECK" or ['D', 'I', 'C', 'T', ..]] => "spelling",
            ["FT", "EXPLAIN" or "EXPLAINCLI" or "PROFILE"] => "query plan",
            ["FT", "HYBRID"] => "hybrid search",
            ["FT", "TAGVALS" or "ADD" or "DEL" or "GET" or "MGET"] => "deprecated search",
            ["TS", _] => "time series",
            ["BF" or "CF" or "CMS" or "TOPK" or "TDIGEST", _] => "probabilistic",
            ["GRAPH", _] => "graph",
            [['A', 'R', .. var rest]] when Arrays.Contains(rest, StringComparer.Ordinal) => "array",
            [['V', .. var rest]] when VectorSets.Contains(rest, StringComparer.Ordinal) => "vector set",
            _ => null,
        };
    }
}
