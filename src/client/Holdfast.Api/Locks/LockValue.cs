using System.Buffers.Text;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// What a lock's key holds while somebody has it, read in place: the token in decimal digits, a space, and the holder (docs/guides/locks.md). The token is the revision at which the
/// lock was taken, so each later holder has a higher one.
/// </summary>
public readonly ref struct LockValue(Revision token, ReadOnlySpan<byte> holder)
{
    /// <summary>The longest holder, in bytes.</summary>
    public const int MaxHolderBytes = 512;

    /// <summary>The longest value, in bytes.</summary>
    public const int MaxBytes = MaxTokenDigits + 1 + MaxHolderBytes;

    private const int MaxTokenDigits = 20;

    /// <summary>The fencing token.</summary>
    public Revision Token { get; } = token;

    /// <summary>Who has the lock; see <see cref="LockHolder"/>.</summary>
    public ReadOnlySpan<byte> Holder { get; } = holder;

    /// <summary>Reads a key's value; false when it is no lock's.</summary>
    public static bool TryRead(ReadOnlySpan<byte> value, out LockValue held)
    {
        held = default;
        if (value.Length > MaxBytes
            || value.IsEmpty || value[0] is < (byte)'1' or > (byte)'9'
            || !Utf8Parser.TryParse(value, out ulong token, out int digits)
            || value.Length < digits + 2 || value[digits] != (byte)' ')
        {
            return false;
        }

        held = new LockValue(new Revision(token), value[(digits + 1)..]);
        return true;
    }

    /// <summary>Writes it to the beginning of a span of <see cref="MaxBytes"/>; gives its length.</summary>
    public int Write(Span<byte> output)
    {
        Invariant.Require(Holder.Length is > 0 and <= MaxHolderBytes, "a lock's holder has a length that was checked before");
        Utf8Formatter.TryFormat(Token.Value, output, out int digits);
        output[digits] = (byte)' ';
        Holder.CopyTo(output[(digits + 1)..]);
        return digits + 1 + Holder.Length;
    }
}
