namespace Holdfast.Keyspace;

/// <summary>
/// Frees the results that a session has closed above its lowest open number (docs/adr/0009). The session's last
/// <see cref="SessionRelease"/> is stored in their place, so that late copies of their commands are still rejected.
/// </summary>
internal static class ReleasedResults
{
    /// <summary>Applies <see cref="CommandKind.ReleaseResults"/>. It ignores an outdated release, or an unknown session.</summary>
    public static void Apply(SessionTable table, ReadOnlySpan<byte> body, ulong timeMs)
    {
        var release = new SessionRelease(body);

        // Only the session is needed, and these numbers leave its lowest open one as it is.
        SessionCall call = table.Find(CommandOrigin.OfSession(release.Session, release.End, lowestOpen: 1), timeMs);
        Record old = Find(table, call);
        if (!call.IsLive || (!old.IsNone && new SessionRelease(old.Value).CountClosed() >= release.CountClosed()))
        {
            return;
        }

        Span<byte> key = stackalloc byte[SessionKey.ResultSize];
        SessionKey.WriteRelease(key, release.Session);
        table.Touch(call, timeMs, highest: release.End - 1);
        table.Put(key, body);
        FreeClosed(table, release, call.Head);
    }

    /// <summary>Whether a release has closed the number of a live session's command.</summary>
    public static bool IsClosed(SessionTable table, in SessionCall call) =>
        Find(table, call) is { IsNone: false } record && new SessionRelease(record.Value).Closes(call.Sequence);

    private static Record Find(SessionTable table, in SessionCall call)
    {
        Span<byte> key = stackalloc byte[SessionKey.ResultSize];
        SessionKey.WriteRelease(key, call.Recent.Id);
        return table.Find(key) is { IsNone: false } record && record.Revision >= call.Head.Birth ? record : Record.None;
    }

    private static void FreeClosed(SessionTable table, SessionRelease release, in SessionHead head)
    {
        Span<byte> key = stackalloc byte[SessionKey.ResultSize];
        Span<byte> open = stackalloc byte[ResultBlock.MaxSize];
        SessionKey.WriteSession(key, release.Session);
        int keyLength = SessionKey.SessionSize;
        while (table.NextOfSession(key[..SessionKey.SessionSize], key[..keyLength]) is { IsNone: false } record
            && SessionKey.FirstOf(record.Key) < release.End)
        {
            record.Key.CopyTo(key);
            keyLength = record.Key.Length;
            if (!SessionKey.IsBlock(record.Key))
            {
                if (release.Closes(SessionKey.LastNumberOf(record.Key)))
                {
                    table.Remove(record);
                }

                continue;
            }

            // Rewriting a block from an earlier life of the session would make its entries count again.
            int length = record.Revision < head.Birth ? 0 : ResultBlock.CopyOpen(record.Value, SessionKey.FirstOf(key), release, open);
            if (length < record.ValueLength)
            {
                table.Remove(record);
                if (length > 0)
                {
                    table.Put(key[..keyLength], open[..length]);
                }
            }
        }
    }
}
