namespace Holdfast.Rest.Cluster;

/// <summary>What was recorded is answered before the views of all nodes show it, so what isn't there is looked for again, for a second.</summary>
internal static class SoonShown
{
    private const int MostLooks = 50;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(20);

    /// <summary>What a look finds; null when it finds nothing for so long.</summary>
    public static async Task<T?> FindAsync<T>(Func<T?> look, CancellationToken cancellation)
        where T : class
    {
        for (int looks = 0; looks < MostLooks; looks++)
        {
            if (look() is { } found)
            {
                return found;
            }

            await Task.Delay(LookPeriod, cancellation);
        }

        return null;
    }
}
