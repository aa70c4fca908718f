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
    private IndexRead? _read;

    private SearchRead(PartitionMachine machine) => _machine = machine;

    /// <inheritdoc cref="IndexRead.IsStarved"/>
    public bool IsStarved => _read is { IsStarved: true };

    /// <inheritdoc cref="IndexRead.WaitsForBuild"/>
    public bool WaitsForBuild => _read is { WaitsForBuild: true };

    /// <summary>Whether it waits neither for a build nor for memory.</summary>
    public bool CanRun => _read is not ({ WaitsForBuild: true } or { WaitsForMemory: true });

    /// <summary>Runs the first slice. If that is not enough, <paramref name="rest"/> completes the reply.</summary>
    public static void Begin(PartitionMachine machine, scoped ReadOnlySpan<byte> request, ref Reply reply, out ISlicedRead? rest)
    {
        rest = null;
        if (request.IsEmpty)
        {
            reply.Flags = ReplyFlags.Found;
            reply.Payload = machine.State.Indexes.Catalog.Encoded;
            reply.Number = machine.State.Indexes.CatalogVersion;
        }
        else if (new SearchRead(machine) is var read && !read.Step(request, ref reply))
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
            _read ??= new IndexRead(_machine.State, _machine.State.Indexes.Resources.Requests.Read(request), maxBytes);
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

        if (_read.Result is { } result)
        {
            SharedArrays.Add(result);
            reply.Flags = ReplyFlags.Found;
            reply.Payload = result;
        }

        return true;
    }
}
