using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Commands;

/// <summary>The subcommands of CLIENT for client-side caching.</summary>
internal static class TrackingCommands
{
    private const int MostPrefixes = 1_000;

    /// <summary>CLIENT TRACKING ON|OFF [REDIRECT id] [PREFIX prefix]... [BCAST] [OPTIN] [OPTOUT] [NOLOOP].</summary>
    public static void Tracking(RespSession session, in RespCommand command)
    {
        List<byte[]> prefixes = [];
        bool isOn = Ascii.EqualsIgnoreCase(command[2], "on"u8);
        string? error = ReadOptions(session, command, out TrackingOptions options, out long redirect, prefixes)
            ?? (isOn ? FindConflict(session.Server.Tracker, session.Tracking, options, prefixes)
                : Ascii.EqualsIgnoreCase(command[2], "off"u8) ? null : "syntax error");
        if (error is not null)
        {
            session.Writer.Error($"ERR {error}");
        }
        else if (!isOn || session.Options.Sentinel)
        {
            // rueidis enables tracking at sentinels too. Their port needs no login, so it must not report any key.
            session.StopTracking();
            session.Writer.Ok();
        }
        else if (session.Server.Gate.PartitionCount == 0)
        {
            session.Writer.Error(FaultText.Starting);
        }
        else
        {
            TrackingClient tracking = session.StartTracking();
            tracking.Configure(options, redirect, options.HasFlag(TrackingOptions.Broadcast) && prefixes.Count == 0 ? [[]] : prefixes);
            if (!tracking.TryWaitForFeed())
            {
                session.Writer.Ok();
            }
        }
    }

    /// <summary>CLIENT CACHING YES|NO.</summary>
    public static void Caching(RespSession session, in RespCommand command)
    {
        bool isYes = Ascii.EqualsIgnoreCase(command[2], "yes"u8);
        if (session.Tracking is not { } tracking)
        {
            session.Writer.Error("ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled"u8);
        }
        else if (!isYes && !Ascii.EqualsIgnoreCase(command[2], "no"u8))
        {
            session.Writer.Error("ERR syntax error"u8);
        }
        else if (!tracking.Has(isYes ? TrackingOptions.OptIn : TrackingOptions.OptOut))
        {
            session.Writer.Error($"ERR CLIENT CACHING {(isYes ? "YES" : "NO")} is only valid when tracking is enabled in {(isYes ? "OPTIN" : "OPTOUT")} mode.");
        }
        else
        {
            tracking.IsException = true;
            session.Writer.Ok();
        }
    }

    /// <summary>CLIENT GETREDIR.</summary>
    public static void GetRedirection(RespSession session, in RespCommand command) => session.Writer.Integer(session.Tracking?.Redirect ?? -1);

    /// <summary>CLIENT TRACKINGINFO.</summary>
    public static void Info(RespSession session, in RespCommand command)
    {
        string[] flags = session.Tracking is { } tracking ? [.. FlagsOf(tracking)] : ["off"];
        RespWriter writer = session.Writer;
        writer.Map(3);
        writer.Bulk("flags"u8);
        writer.Set(flags.Length);
        foreach (string flag in flags)
        {
            writer.Bulk(flag);
        }

        writer.Bulk("redirect"u8);
        writer.Integer(session.Tracking?.Redirect ?? -1);
        writer.Bulk("prefixes"u8);
        InvalidationText.WriteNames(writer, session.Tracking?.Prefixes ?? []);
    }

    /// <summary>CLIENT POSITION: the place in the history up to which all invalidations precede this reply.</summary>
    public static void Position(RespSession session, in RespCommand command)
    {
        session.Tracking?.SendDue();
        if (session.Tracking is not { } tracking)
        {
            session.Writer.Error("ERR CLIENT POSITION needs CLIENT TRACKING ON"u8);
        }
        else if (tracking.IsRedirectBroken)
        {
            session.Writer.Error("ERR invalidations were lost because the client named in REDIRECT has disconnected"u8);
        }
        else
        {
            ClusterView view = session.Server.Cluster.Current;
            session.Writer.Bulk(new WatchToken(WatchToken.FingerprintOf(view.Id ?? ""), (uint)view.Epoch, session.Server.Changes.Positions).ToString());
        }
    }

    /// <summary>CLIENT MISSED position.</summary>
    public static void Missed(RespSession session, in RespCommand command)
    {
        ClusterView view = session.Server.Cluster.Current;
        int partitions = session.Server.Gate.PartitionCount;
        if (session.Tracking is not { } tracking)
        {
            session.Writer.Error("ERR CLIENT MISSED needs CLIENT TRACKING ON"u8);
        }
        else if (!WatchToken.TryParse(Encoding.Latin1.GetString(command[2]), out WatchToken? token))
        {
            session.Writer.Error("ERR invalid position: use a value returned by CLIENT POSITION"u8);
        }
        else if (token.Cluster != WatchToken.FingerprintOf(view.Id ?? "") || token.Epoch != view.Epoch
            || token.Positions.Length > partitions)
        {
            session.Writer.Null();
        }
        else
        {
            // Partitions that were added since are read from their start.
            Revision[] from = [.. token.Positions, .. new Revision[partitions - token.Positions.Length]];
            MissedKeys missed = new(tracking, from) { Number = session.NextNumber };
            session.Gather(missed, exclusive: true);
            missed.Start(session);
        }
    }

    private static IEnumerable<string> FlagsOf(TrackingClient tracking)
    {
        (string Name, bool IsSet)[] flags =
        [
            ("on", true),
            ("bcast", tracking.Has(TrackingOptions.Broadcast)),
            ("optin", tracking.Has(TrackingOptions.OptIn)),
            ("optout", tracking.Has(TrackingOptions.OptOut)),
            (tracking.Has(TrackingOptions.OptIn) ? "caching-yes" : "caching-no", tracking.IsException),
            ("noloop", tracking.Has(TrackingOptions.NoLoop)),
            ("broken_redirect", tracking.IsRedirectBroken),
        ];
        return flags.Where(flag => flag.IsSet).Select(flag => flag.Name);
    }

    /// <summary>Reads the options; gives what is wrong with them, or null.</summary>
    private static string? ReadOptions(RespSession session, in RespCommand command, out TrackingOptions options, out long redirect, List<byte[]> prefixes)
    {
        (options, redirect) = (TrackingOptions.None, 0);
        for (int i = 3; i < command.Count; i++)
        {
            bool hasValue = i + 1 < command.Count;
            if (hasValue && Ascii.EqualsIgnoreCase(command[i], "redirect"u8))
            {
                string? error = redirect != 0 ? "A client can only redirect to a single other client"
                    : !IntegerText.TryParse(command[++i], out redirect) ? "value is not an integer or out of range"
                    : InvalidationSender.FindReceiver(session.Context, redirect) is not null ? null
                    : session.Server.Clients.Find(redirect) is { } other && other.UserName != session.Client.UserName ? "The client ID you want redirect to belongs to another user"
                    : "The client ID you want redirect to does not exist";
                if (error is not null)
                {
                    return error;
                }
            }
            else if (hasValue && Ascii.EqualsIgnoreCase(command[i], "prefix"u8))
            {
                prefixes.Add(command[++i].ToArray());
            }
            else if (OptionOf(command[i]) is { } option)
            {
                options |= option;
            }
            else
            {
                return "syntax error";
            }
        }

        return null;
    }

    private static TrackingOptions? OptionOf(ReadOnlySpan<byte> word) =>
        Ascii.EqualsIgnoreCase(word, "bcast"u8) ? TrackingOptions.Broadcast
        : Ascii.EqualsIgnoreCase(word, "optin"u8) ? TrackingOptions.OptIn
        : Ascii.EqualsIgnoreCase(word, "optout"u8) ? TrackingOptions.OptOut
        : Ascii.EqualsIgnoreCase(word, "noloop"u8) ? TrackingOptions.NoLoop
        : null;

    /// <summary>Why options don't go with each other or with those that the client has, in the words of Redis; null when they do.</summary>
    private static string? FindConflict(Tracker tracker, TrackingClient? before, TrackingOptions options, List<byte[]> prefixes)
    {
        const TrackingOptions Opts = TrackingOptions.OptIn | TrackingOptions.OptOut;
        const string Anew = "before disabling tracking for this client, and then re-enabling it with a different mode.";
        bool isBroadcast = options.HasFlag(TrackingOptions.Broadcast);
        return !isBroadcast && prefixes.Count > 0 ? "PREFIX option requires BCAST mode to be enabled"
            : before is not null && before.Has(TrackingOptions.Broadcast) != isBroadcast ? $"You can't switch BCAST mode on/off {Anew}"
            : isBroadcast && (options & Opts) != TrackingOptions.None ? "OPTIN and OPTOUT are not compatible with BCAST"
            : options.HasFlag(Opts) ? "You can't specify both OPTIN mode and OPTOUT mode"
            : before is not null && (options | before.Options).HasFlag(Opts) ? $"You can't switch OPTIN/OPTOUT mode {Anew}"
            : !tracker.HasRoomFor(prefixes) ? "the prefixes of all clients would exceed half of --max-buffer-memory"
            : FindOverlap(before?.Prefixes ?? [], prefixes);
    }

    private static string? FindOverlap(IReadOnlyList<byte[]> known, List<byte[]> added)
    {
        if (known.Count + added.Count > MostPrefixes || added.Exists(prefix => prefix.Length > Limits.MaxShortKeyBytes))
        {
            return "a client can track at most 1000 prefixes of at most 4096 bytes each";
        }

        for (int i = 0; i < added.Count; i++)
        {
            byte[] prefix = added[i];
            bool Overlaps(byte[] other) => prefix.AsSpan().StartsWith(other) || other.AsSpan().StartsWith(prefix);
            byte[]? existing = known.FirstOrDefault(Overlaps);
            if ((existing ?? added.Skip(i + 1).FirstOrDefault(Overlaps)) is { } found)
            {
                return $"Prefix '{Encoding.Latin1.GetString(prefix)}' overlaps with {(existing is null ? "another provided" : "an existing")} prefix "
                    + $"'{Encoding.Latin1.GetString(found)}'. Prefixes for a single client must not overlap.";
            }
        }

        return null;
    }
}
