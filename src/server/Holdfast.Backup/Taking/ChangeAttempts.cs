using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Taking;

/// <summary>Takes the moments for a <see cref="ChangePart"/>: first a cheap one, and then kept ones until an attempt succeeds.</summary>
internal sealed class ChangeAttempts(ClusterCalls calls, TimeProvider clock)
{
    private const int MaxAttempts = 10;

    /// <summary>Each attempt copies the partitions that overflowed again.</summary>
    private const int MaxAttemptsWithOverflows = 4;

    /// <summary>The attempt after the first loss of a kept moment, which may have had no room for a string that was replaced.</summary>
    private const int WholeStringsAttempt = 3;

    /// <summary>Writes the changes until a moment; null when that has to be repeated with a kept moment.</summary>
    public delegate Task<BackupManifest?> Attempt(Moment moment, Overflows overflows, int maxStringBytes);

    /// <summary>Whether the first moment has the number of keys too.</summary>
    public bool CountsKeys { get; init; }

    /// <summary>Whether a partition whose history has overflowed is copied whole.</summary>
    public bool CopiesOverflows { get; init; }

    /// <exception cref="ChangesLostException">The cluster went back, as after the recovery from a lost majority.</exception>
    public static void RequireProgress(IReadOnlyList<ulong> from, IReadOnlyList<ulong> now)
    {
        if (!from.AreUpTo(now))
        {
            throw new ChangesLostException(Enumerable.Range(0, from.Count).First(partition => now.At(partition) < from[partition]));
        }
    }

    /// <exception cref="ChangesLostException">The cluster no longer has all the changes.</exception>
    public async Task<BackupManifest> RunAsync(Attempt write, CancellationToken cancellation)
    {
        Overflows? overflows = null;
        for (int attempt = 1; ; attempt++)
        {
            // A moment that is kept takes memory, and hardly any backup needs it.
            Moment moment = await (attempt == 1 ? calls.TakeMomentAsync(CountsKeys, cancellation) : calls.KeepMomentAsync(cancellation));
            overflows ??= new Overflows(moment.Layout!.Owners.Count, ClusterClock.At(moment, clock)) { IsAllowed = CopiesOverflows };
            try
            {
                int maxStringBytes = attempt == WholeStringsAttempt ? calls.MaxWholeStringBytes : calls.MaxChangedStringBytes;
                if (await write(moment, overflows, maxStringBytes) is { } manifest)
                {
                    return manifest;
                }
            }
            catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ValueTooLarge && attempt == WholeStringsAttempt)
            {
                // The next attempt reads the string in parts again.
            }
            catch (BackupRefusedException lost) when (lost.Fault.Code == FaultCode.SnapshotGone && attempt < MaxAttempts)
            {
                // So much was written meanwhile that it isn't kept any more.
                if (overflows.Partitions.Count > 0 && attempt >= MaxAttemptsWithOverflows)
                {
                    throw new ChangesLostException(overflows.Partitions.First());
                }
            }
            finally
            {
                await calls.EndMomentAsync(moment);
            }
        }
    }
}
