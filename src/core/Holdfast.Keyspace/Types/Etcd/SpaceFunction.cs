using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// What all functions on spaces share: they take a space and one encoded argument, and their result ends with the header.
/// </summary>
internal static unsafe class SpaceFunction
{
    /// <summary>The effort of a put or deletion of one key, in the units of <see cref="WriteEffort"/>.</summary>
    public const int WriteCost = 8;

    /// <summary>Runs a function. It must not change the space if it returns an error, nor keep the argument.</summary>
    public delegate SpaceError Body(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output);

    /// <summary>Estimates the effort of a write, whose argument may be malformed.</summary>
    public delegate long Estimate(SpaceView view, ReadOnlyMemory<byte> argument);

    public static FunctionImplementation Of(Function function, Body body, Estimate? estimate = null) =>
        new(function, (ref CallContext call) => Run(ref call, body))
        {
            Effort = estimate is null ? null : new WriteEffort(call => EffortOf(call, estimate)),
        };

    /// <summary>Ends the result with the header.</summary>
    public static ApplyStatus Complete(in CallContext call, SpaceEdit space)
    {
        SpaceHeader header = space.View.Header;
        var fields = new SpaceEncoder(call.Output);
        fields.Number(header.Revision);
        fields.Number(header.Compacted);
        fields.Number(header.Restores);
        call.CountWork(call.Output.WrittenCount);
        return ApplyStatus.Applied;
    }

    public static ApplyStatus Refuse(in CallContext call, SpaceError error) => call.Refuse(Encoding.UTF8.GetBytes(error.Text()));

    private static ApplyStatus Run(ref CallContext call, Body body)
    {
        CallKey key = call.NextKey();
        if (call.KeysLeft > 0 || call.ArgumentsLeft != 1 || !SpaceName.IsKey(key.Key))
        {
            return Refuse(call, SpaceError.Malformed);
        }

        if (!call.TryOpen(key, KeyType.Space, out SpaceEdit space))
        {
            return ApplyStatus.WrongType;
        }

        var output = new SpaceOutput(call.Output, call.Meter, call.ResultLimit);
        ReadOnlySpan<byte> argument = call.Next();
        fixed (byte* start = argument)
        {
            using var pinned = new PinnedBytes(start, argument.Length);
            if (body(call, space, pinned.Memory, output) is var error and not SpaceError.None)
            {
                bool isOverBudget = error == SpaceError.ReplyTooLarge && call.ResultLimit is > 0 and < Limits.MaxSmallReplyBytes;
                return isOverBudget ? call.RefuseLength() : Refuse(call, error);
            }
        }

        return Complete(call, space);
    }

    private static long EffortOf(CallContext call, Estimate estimate)
    {
        if (!call.TryOpen(call.NextKey(), KeyType.Space, out SpaceEdit space))
        {
            return 0;
        }

        ReadOnlySpan<byte> argument = call.Next();
        fixed (byte* start = argument)
        {
            using var pinned = new PinnedBytes(start, argument.Length);
            return estimate(space.View, pinned.Memory);
        }
    }

    /// <summary>Lets decoded operations refer to the log entry, so that values are not copied.</summary>
    private sealed class PinnedBytes(byte* start, int length) : MemoryManager<byte>
    {
        public override Span<byte> GetSpan() => new(start, length);

        public override MemoryHandle Pin(int elementIndex = 0) => new(start + elementIndex);

        public override void Unpin()
        {
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
