using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Calls;

/// <summary>What every read says besides what it asks for: how fresh the answer must be, and how long it may take.</summary>
internal readonly record struct ReadCallOptions(ReadConsistency Consistency, uint TimeoutMs)
{
    /// <summary>Reads them from a call's query and headers.</summary>
    public static Problem? Read(RestCall call, out ReadCallOptions options)
    {
        options = default;
        if (ReadConsistency.Read(call, out ReadConsistency consistency) is { } badConsistency)
        {
            return badConsistency;
        }

        if (CallOptions.ReadTimeout(call, out uint timeoutMs) is { } badTimeout)
        {
            return badTimeout;
        }

        options = new ReadCallOptions(consistency, timeoutMs);
        return null;
    }

    /// <summary>Puts them on a read that is else complete.</summary>
    public void Mark(ref Request read)
    {
        read.TimeoutMs = TimeoutMs;
        Consistency.Mark(ref read);
    }
}
