using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>Answers an <see cref="Operation.Search"/>.</summary>
internal sealed class SearchRead : ISlicedRead
{
    private const long MaxResultBytes = 128 << 20;

    // A result doubles as it grows, and other partitions build theirs at the same time.
    private const int SharesOfReplyBudget = 8;

    private readonly PartitionMachine _machine;
    private readonly TransactionId _cut;
    private readonly ulong _timeMs;
    private IndexRead? _read;

    private SearchRead(PartitionMachine machine, in Request request) =>
        (_machine, _cut, _timeMs, Tag) = (machine, request.Cut, request.TimeMs, request.Argument);

    /// <summary>An <see cref="Operation.EndCut"/> with this argument stops it. Zero if nothing does.</summary>
    public long Tag { get; }

    /// <inheritdoc cref="IndexRead.WaitsForBuild"/>
    public bool WaitsForBuild => _read is { WaitsForBuild: true };

    /// <summary>Whether it waits for no build, no memory and no other query.</summary>
    public bool CanRun => _read is not ({ WaitsForBuild: true } or { WaitsForMemory: true } or { WaitsForTurn: true });

    /// <summary>
    /// Runs the first slice. If that is not enough, <paramref name="rest"/> completes the reply. It has the revision that was read, and as
    /// its number the catalog's version. Its time to live is the <see cref="IndexRead.FirstDeadlineMs"/>, or zero. Without a result,
    /// <see cref="ReplyFlags.More"/> means that the cut can't be searched.
    /// </summary>
    public static void Begin(PartitionMachine machine, scoped in Request request, ref Reply reply, out ISlicedRead? rest)
    {
        rest = null;
        (reply.Revision, reply.Number) = (machine.State.Revision, machine.State.Indexes.CatalogVersion);
        if (request.Value.IsEmpty)
        {
            reply.Flags = ReplyFlags.Found;
            reply.Payload = machine.State.Indexes.Catalog.Encoded;
        }
        else if (new SearchRead(machine, request) is var read && !read.Step(request.Value, ref reply))
        {
            rest = read;
        }
    }

    /// <inheritdoc/>
    public bool Step(ref Reply reply) => Step(request: default, ref reply);

    /// <inheritdoc/>
    public void Dispose() => _read?.Dispose();

    private bool Step(scoped ReadOnlySpan<byte> request, ref Reply reply)
    {
        try
        {
            long maxBytes = Math.Min(MaxResultBytes, _machine.MaxReadBytes / SharesOfReplyBudget);
            _read ??= new IndexRead(_machine.State, _machine.State.Indexes.Resources.Requests.Read(request), maxBytes, _cut, _timeMs);
            if (!_read.Step())
            {
                return false;
            }
        }
        catch (FormatException refusal)
        {
            // The front end adds the error code.
            ReadOnlySpan<byte> message = Encoding.UTF8.GetBytes(refusal.Message);
            message = message.StartsWith("ERR "u8) ? message["ERR ".Length..] : message;
            PartitionMachine.SetResult(ApplyStatus.InvalidArgument, message, ref reply);
            return true;
        }

        (reply.Revision, reply.Flags) = (_read.Revision, _read.LacksCut ? ReplyFlags.More : ReplyFlags.None);
        if (_read.Result is { } result)
        {
            SharedArrays.Add(result);
            (reply.Flags, reply.TimeToLiveMs) = (ReplyFlags.Found, _read.FirstDeadlineMs ?? 0);
            reply.Payload = result;
        }

        return true;
    }
}
