using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Scripts;

/// <summary>The parts of a <see cref="ScriptReport"/>. They share a byte with the flags of <see cref="ScriptLoader"/>.</summary>
[Flags]
internal enum ReportParts : byte
{
    None = 0,
    MonitorLines = 8,
    Misses = 16,
    WrittenKeys = 32,
    ReadKeys = 64,
    Traffic = 128,
    All = MonitorLines | Misses | WrittenKeys | ReadKeys | Traffic,
}

/// <summary>
/// A report of a script's commands for the caller's node, wherever the script has run. It describes the last run, and has only
/// the parts that were requested (little-endian):
/// <code>
/// monitor lines u32+bytes, missed keys u32+bytes, used keys u32+bytes, traffic u64
/// </code>
/// </summary>
internal sealed class ScriptReport(ReportParts parts)
{
    private readonly MonitorLines? _lines = parts.HasFlag(ReportParts.MonitorLines) ? new() : null;
    private readonly UsedKeys? _keys = parts.HasFlag(ReportParts.WrittenKeys) ? new(parts.HasFlag(ReportParts.ReadKeys)) : null;

    // The bytes of the commands and their replies, for the user's rate limit.
    private long _traffic;

    public ReportParts Parts => parts;

    /// <summary>The keys that the script did not find, for <c>keymiss</c> events.</summary>
    public KeyMissBatch? Misses { get; } = parts.HasFlag(ReportParts.Misses) ? new() : null;

    /// <summary>The encoded length of the used keys. Unlike the other parts, they can't be cut short.</summary>
    public int KeyBytes => _keys?.Written.Length ?? 0;

    /// <summary>Its encoded length.</summary>
    public int Bytes => (_lines is null ? 0 : sizeof(uint) + _lines.Written.Length)
        + (Misses is null ? 0 : sizeof(uint) + Misses.Written.Length)
        + (_keys is null ? 0 : sizeof(uint) + _keys.Written.Length)
        + (parts.HasFlag(ReportParts.Traffic) ? sizeof(long) : 0);

    /// <summary>A report with these parts; null if there are none.</summary>
    public static ScriptReport? Of(ReportParts parts) => parts == ReportParts.None ? null : new(parts);

    /// <summary>The parts that the tracking and the rate limit of a session need.</summary>
    public static ReportParts PartsFor(RespSession session) =>
        (session.Tracking is null ? ReportParts.None : ReportParts.WrittenKeys)
        | (session.Tracking is { TracksReads: true } ? ReportParts.ReadKeys : ReportParts.None)
        | (session.Context.ReportsMisses ? ReportParts.Misses : ReportParts.None)
        | (session.Login.User.Limits.Bytes > 0 ? ReportParts.Traffic : ReportParts.None);

    /// <summary>A run starts.</summary>
    public void Clear()
    {
        _lines?.Clear();
        Misses?.Clear();
        _keys?.Clear();
        _traffic = 0;
    }

    /// <summary>The script is about to call a command.</summary>
    public void AddCommand(ScriptRun run, IRespClock clock, int database, CommandSpec spec, in RespCommand command)
    {
        _lines?.Add(clock.UnixTimeMicroseconds, database, "lua", spec, command);
        _keys?.Add(run.KeyNames, database, spec, command);
    }

    /// <summary>Counts the bytes of a command and its reply.</summary>
    public void AddTraffic(long bytes) => _traffic += bytes;

    /// <summary>Encodes it.</summary>
    public void Write(ref ByteWriter writer)
    {
        if (_lines is not null)
        {
            writer.Bytes32(_lines.Written);
        }

        if (Misses is not null)
        {
            writer.Bytes32(Misses.Written);
        }

        if (_keys is not null)
        {
            writer.Bytes32(_keys.Written);
        }

        if (parts.HasFlag(ReportParts.Traffic))
        {
            writer.UInt64((ulong)_traffic);
        }
    }

    /// <summary>Takes the report of a run at the leader.</summary>
    public void Read(ref ByteReader reader)
    {
        _lines?.Replace(reader.Bytes32());
        Misses?.Replace(reader.Bytes32());
        _keys?.Replace(reader.Bytes32());
        _traffic = parts.HasFlag(ReportParts.Traffic) ? (long)reader.UInt64() : 0;
    }

    /// <summary>Acts on it, once the script of the command with this number has committed.</summary>
    public void Apply(RespSession session, ulong command)
    {
        session.Server.MonitorFeed.Add(_lines);
        KeyMisses.Publish(session.Server, Misses);
        session.Login.Meter.Count(_traffic, session.Context.NowMs);
        if (_keys is not null)
        {
            session.Tracking?.AfterScript(command, _keys);
        }
    }
}
