using System.Globalization;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>A position in the replication stream of a Redis.</summary>
/// <param name="History">The replication ID (<c>master_replid</c>); <c>?</c> for none.</param>
/// <param name="Offset">How many bytes of the stream precede it.</param>
/// <param name="Database">The selected database, which a Redis doesn't repeat after a reconnect; -1 if it is unknown.</param>
internal readonly record struct ReplicationPosition(string History, long Offset, int Database)
{
    /// <summary>Requests a full copy.</summary>
    public static ReplicationPosition None { get; } = new("?", -2, -1);

    public ReplayPosition Position => new(Offset, Database);

    /// <summary>
    /// Reads the result of <see cref="ToString"/>, which lacks the database in older versions; otherwise <see cref="None"/>.
    /// </summary>
    public static ReplicationPosition Parse(string text) =>
        text.Split(':') is [{ Length: 40 } history, { } offset, .. var rest]
            && long.TryParse(offset, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
            ? new(history, bytes,
                rest is [var number] && int.TryParse(number, CultureInfo.InvariantCulture, out int database) ? database : -1)
            : None;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{History}:{Offset}:{Database}");
}
