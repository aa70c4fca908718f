using System.Text;

namespace Holdfast.Keyspace;

/// <summary>How many elements LMPOP and ZMPOP take.</summary>
internal static class CountOption
{
    /// <summary>Reads [COUNT count]; one without it.</summary>
    public static bool TryRead(ref CallContext call, out long count, out ApplyStatus status)
    {
        count = 1;
        status = ApplyStatus.Applied;
        if (call.ArgumentsLeft == 0)
        {
            return true;
        }

        if (!Ascii.EqualsIgnoreCase(call.Next(), "count"u8) || call.ArgumentsLeft == 0)
        {
            status = call.RefuseSyntax();
        }
        else if (!DecimalInteger.TryParse(call.Next(), out count) || count < 1)
        {
            status = call.Refuse("count should be greater than 0"u8);
        }
        else if (call.ArgumentsLeft > 0)
        {
            status = call.RefuseSyntax();
        }

        return status == ApplyStatus.Applied;
    }
}
