using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli.Commands;

/// <summary>Warns that an export lacks the definitions of the search indexes.</summary>
internal static class OmittedIndexes
{
    // The list needs a quorum, and a stale export must not wait for one.
    private static readonly TimeSpan StaleTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Names the indexes that the user may list. A failure to list them doesn't fail the export.</summary>
    public static async Task WarnAsync(Invocation call, bool isStale, CancellationToken cancellationToken)
    {
        string names;
        try
        {
            ClusterInfo cluster = await call.Client.GetClusterAsync(cancellationToken);
            names = cluster.FeatureLevel?.Active >= FeatureLevels.Indexes ? await ListAsync(call, isStale, cancellationToken) : "";
        }
        catch (Exception failure) when (failure is HoldfastException or IOException or RedisErrorException)
        {
            names = "if there are any: they could not be listed";
        }

        if (names.Length > 0)
        {
            await call.Host.Error.WriteLineAsync(
                $"holdfast: an export omits the definitions of search indexes ({names}); a backup keeps them");
        }
    }

    private static async Task<string> ListAsync(Invocation call, bool isStale, CancellationToken cancellationToken)
    {
        HoldfastClientOptions options = ClientSettings.Options(call.Settings, patient: false);
        await using ShellConnection connection = await ShellConnection.OpenAsync(options, cancellationToken);
        await connection.SendAsync(["FT._LIST"u8.ToArray()], cancellationToken);

        // An older node replies with an error, as any does to a user without the right. An error has no items.
        RedisReply reply = await connection.ReadAsync(isStale ? StaleTimeout : options.Timeout, cancellationToken);
        return string.Join(", ", reply.Items.Select(static name => SkipReport.Shown(name.Bytes ?? [])));
    }
}
