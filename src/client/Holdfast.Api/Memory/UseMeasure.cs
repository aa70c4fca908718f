using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>
/// What an <see cref="Operation.Measure"/> has as its <see cref="Request.Argument"/> to note a use of the key, or to ask about its uses. Each node knows
/// only those that it has seen, and all replicas must agree on the results of a batch. So the only batch that can read them is a read-only
/// <see cref="PipelinePack"/>. Earlier versions ignore it.
/// </summary>
public enum UseMeasure : byte
{
    /// <summary>A plain measure, which is no use.</summary>
    None = 0,

    /// <summary>It counts as a use.</summary>
    Touch = 1,

    /// <summary>The reply's number is for how many seconds the key was not used.</summary>
    IdleTime = 2,

    /// <summary>The reply's number is the logarithmic count of its uses.</summary>
    Frequency = 3,
}

/// <summary>How the uses of a key are told.</summary>
public static class UseMeasures
{
    /// <summary>The flag of a read that doesn't count as a use of its keys. No bit is free, so it reuses one of writes.</summary>
    public const RequestFlags NoTouch = RequestFlags.IfDestinationAbsent;

    /// <summary>The length of what <see cref="Restored"/> makes.</summary>
    public const int RestoredBytes = 1 + sizeof(uint);

    /// <summary>The <see cref="Request.Argument"/> of an <see cref="Operation.Check"/> that doesn't count as a use of its key.</summary>
    public const long NoUse = -1;

    /// <summary>The payload of a reply whose number is what was asked for.</summary>
    public static ReadOnlySpan<byte> Told => "told"u8;

    /// <summary>The payload of a reply from a node that counts uses when it was asked for the time of the last one, or the other way round.</summary>
    public static ReadOnlySpan<byte> NotKept => "not kept"u8;

    /// <summary>Whether an operation is a check with <see cref="NoUse"/>.</summary>
    public static bool IsNoUse(in Request operation) => operation is { Operation: Operation.Check, Argument: NoUse };

    /// <summary>What a <see cref="Function.Restore"/> may have as its last argument: the idle time or the frequency that the key starts with.</summary>
    public static byte[] Restored(UseMeasure kind, long value)
    {
        byte[] argument = new byte[RestoredBytes];
        argument[0] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(argument.AsSpan(1), (uint)Math.Min(value, uint.MaxValue));
        return argument;
    }
}
