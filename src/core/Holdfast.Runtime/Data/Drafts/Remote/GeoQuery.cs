using System.Text;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>The query that returns the members which a geo command would store.</summary>
/// <param name="Function">The query's function.</param>
/// <param name="Options">Its arguments after the key.</param>
/// <param name="Centers">The members that the search starts from. It needs them even if it doesn't find them.</param>
internal sealed record GeoQuery(Function Function, List<byte[]> Options, List<byte[]> Centers)
{
    /// <summary>Derives the query from a storing function and its arguments after the keys. The command itself validates them.</summary>
    public static GeoQuery Of(Function store, byte[][] options)
    {
        var query = new GeoQuery(
            store switch
            {
                Function.GeoSearchStore => Function.GeoSearch,
                Function.GeoRadiusStore => Function.GeoRadius,
                _ => Function.GeoRadiusByMember,
            },
            Options: [],
            Centers: []);
        bool isCenter = store == Function.GeoRadiusByMemberStore;
        for (int i = 0; i < options.Length; i++)
        {
            byte[] word = options[i];
            if (isCenter)
            {
                query.Centers.Add(word);
            }
            else if (Is(word, "store") || Is(word, "storedist"))
            {
                // Except in GEOSEARCHSTORE, the destination follows.
                i += store == Function.GeoSearchStore ? 0 : 1;
                continue;
            }
            else if (Is(word, "withdist") || Is(word, "withhash") || Is(word, "withcoord"))
            {
                continue;
            }

            query.Options.Add(word);
            isCenter = !isCenter && Is(word, "frommember");
        }

        return query;
    }

    private static bool Is(byte[] word, string option) => Ascii.EqualsIgnoreCase(word, option);
}
