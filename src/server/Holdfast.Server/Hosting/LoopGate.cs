using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Net.Loop;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Users;

namespace Holdfast.Server.Hosting;

/// <summary>
/// The gate of a node to its front ends. Sessions on the engine's own thread go straight in; requests from other threads are
/// copied and posted to it.
/// </summary>
/// <param name="engines">The node's engines. The first knows when all can serve.</param>
/// <param name="own">The one that it leads to.</param>
/// <param name="heldBy">While these users are pending, the node counts as starting.</param>
internal sealed class LoopGate(IReadOnlyList<RunningEngine> engines, int own = 0, ConfiguredUsers? heldBy = null) : IRequestGate
{
    private readonly IEngine _first = engines[0].Engine;

    /// <inheritdoc/>
    public int PartitionCount => heldBy is { IsPending: true } ? 0 : _first.PartitionCount;

    /// <inheritdoc/>
    public SlotLayout? Layout => PartitionCount > 0 ? engines[own].Engine.Layout : null;

    /// <inheritdoc/>
    public int MaxValueBytes => _first.MaxValueBytes;

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink) => new Session(engines[own].Loop, GuardedSession.Open(engines[own].Engine.Open, sink));

    /// <inheritdoc/>
    public IRequestGate OfEngine(int number) => number == own ? this : new LoopGate(engines, number, heldBy);

    private sealed class Session(EventLoop loop, IRequestSession inner) : IRequestSession
    {
        public void Submit(ReadOnlySpan<byte> requests)
        {
            if (!loop.IsLoopThread)
            {
                loop.Post(new Posted(inner, requests));
                return;
            }

            try
            {
                inner.Submit(requests);
            }
            catch (EngineFailedException failure)
            {
                // HTTP and etcd calls are asynchronous methods, which turn an exception into a failed task.
                loop.Fail(failure);
                throw;
            }
        }

        public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs) => loop.IsLoopThread && inner.TryRun(id, program, keys, timeoutMs);

        public SlowRequest? FindSlow(ulong id) => loop.IsLoopThread ? inner.FindSlow(id) : null;

        public void Dispose()
        {
            if (loop.IsLoopThread)
            {
                inner.Dispose();
            }
            else
            {
                loop.Post(new Closing(inner));
            }
        }
    }

    private sealed class Posted : ILoopWork
    {
        private readonly IRequestSession _session;
        private readonly byte[] _bytes;
        private readonly int _length;

        public Posted(IRequestSession session, ReadOnlySpan<byte> requests)
        {
            _session = session;
            _length = requests.Length;
            _bytes = BufferPool.Rent(requests.Length);
            requests.CopyTo(_bytes);
        }

        public void Execute()
        {
            _session.Submit(_bytes.AsSpan(0, _length));
            BufferPool.Return(_bytes);
        }
    }

    private sealed class Closing(IRequestSession session) : ILoopWork
    {
        public void Execute() => session.Dispose();
    }
}
