using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Exactly-once for the members of a merged round (docs/adr/0057). The decision keeps each member's result under its own session number
/// or token, in the form that a decision on that transaction alone would have, so a retry needn't know about the round.
/// </summary>
internal static class RoundResults
{
    // An upper bound of what a kept result takes besides its items and answer.
    private const int OverheadBytes = 512;

    /// <summary>
    /// Whether all members may be applied now: none was applied before, is closed or appears twice, and their results have room.
    /// Otherwise the round is refused, and each member learns its own outcome when it runs alone.
    /// </summary>
    public static bool Admits(SessionTable sessions, ReadOnlySpan<byte> members, ulong timeMs)
    {
        HashSet<(ulong Session, ulong Number)> seen = [];
        Dictionary<ulong, ulong> lowestOpen = [];
        Span<byte> key = stackalloc byte[SessionKey.MaxTokenSize];
        long bytes = 0;
        while (RoundMember.TryRead(ref members, out RoundMember member))
        {
            bytes += member.IsKept ? OverheadBytes + member.Answer.Length : 0;
            if (member.Session is { IsNone: false } number)
            {
                SessionCall call = sessions.Find(OriginOf(number), timeMs);
                ulong lowest = lowestOpen.GetValueOrDefault(number.Session, call.LowestKept);
                if ((!call.IsLive && call.Sequence > 1) || call.Sequence < lowest || call.IsClosed || call.IsKept
                    || !seen.Add((number.Session, number.Sequence))
                    || sessions.Admit(call, addsResult: true, bytes) != ApplyStatus.Applied)
                {
                    return false;
                }

                lowestOpen[number.Session] = Math.Max(lowest, number.LowestOpen);
            }
            else if (member.IsKept && (sessions.Find(key[..SessionKey.WriteToken(key, member.Token)], timeMs).IsKept
                || !seen.Add((0, Crc32C.Compute(member.Token))) || !sessions.HasRoom(bytes)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Keeps the result of each member that has a session number or token.</summary>
    /// <param name="sessions">The home partition's table.</param>
    /// <param name="members">The members of the decision, which <see cref="Admits"/> has accepted.</param>
    /// <param name="results">The results of all operations at home; empty if there were none.</param>
    /// <param name="revision">The partition's revision after them.</param>
    /// <param name="timeMs">Group time.</param>
    public static void Keep(SessionTable sessions, ReadOnlySpan<byte> members, ReadOnlySpan<byte> results, Revision revision, ulong timeMs)
    {
        _ = BatchResults.TryOpen(results, out BatchResults items);
        var own = new ArrayBufferWriter<byte>();
        Span<byte> key = stackalloc byte[SessionKey.MaxTokenSize];
        while (RoundMember.TryRead(ref members, out RoundMember member))
        {
            own.ResetWrittenCount();
            int count = member.Operations;
            for (ReadOnlySpan<byte> rest = members; RoundMember.TryRead(ref rest, out RoundMember next) && next.Continues; members = rest)
            {
                count += next.Operations;
            }

            if (count > 0)
            {
                BatchResultWriter.WriteHeader(own, ApplyStatus.Applied, failedAt: -1, (uint)count, revision);
                own.Write(items.Skip(count));
            }

            var result = new ApplyResult { Revision = revision, FailedAt = -1, Payload = member.Answer };
            if (!member.Session.IsNone)
            {
                sessions.Keep(sessions.Find(OriginOf(member.Session), timeMs), timeMs, result, own.WrittenSpan);
            }
            else if (member.IsKept)
            {
                TokenCall call = sessions.Find(key[..SessionKey.WriteToken(key, member.Token)], timeMs);
                sessions.Keep(call, member.TokenSlot, member.Fingerprint, timeMs, result, own.WrittenSpan);
            }
        }
    }

    private static CommandOrigin OriginOf(SessionNumber number) =>
        CommandOrigin.OfSession(number.Session, number.Sequence, number.LowestOpen);
}
