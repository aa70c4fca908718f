using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Simulation;

/// <summary>The kinds of a <see cref="SiteWrite"/>.</summary>
internal enum SiteWriteKind
{
    /// <summary>Only the push, in one partition.</summary>
    Push,

    /// <summary>Moves as much as its id between two accounts.</summary>
    Transfer,

    /// <summary>Also pushes its id to the lease, and renews that list's TTL.</summary>
    Renewal,

    /// <summary>First deletes all keys.</summary>
    Flush,
}

/// <summary>A write that is sent once, to one site. It pushes its id to a log, so a state shows which writes it consists of.</summary>
internal sealed class SiteWrite
{
    public const long Never = long.MaxValue;

    public static readonly byte[][] Logs = KeysOf("log", 5);
    public static readonly byte[][] Accounts = KeysOf("account", 6);
    public static readonly byte[] Lease = "lease"u8.ToArray();

    public required int Id { get; init; }

    public required SiteWriteKind Kind { get; init; }

    /// <summary>The index of the site that it was sent to.</summary>
    public required int Site { get; init; }

    public required long BeganAt { get; init; }

    /// <summary>The index of its log. Renewals have the first to themselves.</summary>
    public required int Log { get; init; }

    public int From { get; init; }

    public int To { get; init; }

    public int TtlMs { get; init; }

    /// <summary>For each site, when a client first learned that it has the write, from the reply or from a read.</summary>
    public long[] KnownAt { get; } = [Never, Never];

    public long FirstKnownAt => Math.Min(KnownAt[0], KnownAt[1]);

    public bool IsAcknowledged { get; set; }

    public bool IsRefused { get; set; }

    /// <summary>Whether a forced promotion may lose it.</summary>
    public bool MayBeLost { get; set; }

    /// <summary>Of a renewal: the length of the lease after it; zero until a client has seen that.</summary>
    public long LeaseLength { get; set; }

    public static string Format(long time) => time == Never ? "never" : string.Create(CultureInfo.InvariantCulture, $"{time / 1e6:F6} s");

    public Request ToRequest()
    {
        byte[] id = Encoding.ASCII.GetBytes(Id.ToString(CultureInfo.InvariantCulture));
        var batch = new BatchBuilder();
        switch (Kind)
        {
            case SiteWriteKind.Transfer:
                batch.Add(new Request { Operation = Operation.Increment, Key = Accounts[From], Argument = -Id });
                batch.Add(new Request { Operation = Operation.Increment, Key = Accounts[To], Argument = Id });
                break;
            case SiteWriteKind.Renewal:
                batch.Add(Push(Lease, id));
                batch.Add(new Request { Operation = Operation.Expire, Key = Lease, Expiry = Expiry.After(TtlMs) });
                break;
            case SiteWriteKind.Flush:
                batch.Add(new Request { Operation = Operation.Flush });
                break;
            default:
                return Push(Logs[Log], id);
        }

        batch.Add(Push(Logs[Log], id));
        return batch.ToRequest(Logs[Log], anySlot: true);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Kind} {Id} (log {Log}, sent to site {Site + 1} at {Format(BeganAt)}{(IsAcknowledged ? ", acknowledged" : "")}, "
        + $"known at {Format(KnownAt[0])} and {Format(KnownAt[1])})";

    private static Request Push(byte[] key, byte[] id) =>
        new() { Operation = Operation.Call, Key = key, Value = CallBodies.Of(Function.RPush, key, id) };

    private static byte[][] KeysOf(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(i => Encoding.ASCII.GetBytes($"{(char)('a' + i)}-{prefix}"))];
}
