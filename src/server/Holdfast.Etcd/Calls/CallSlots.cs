using System.Threading.Channels;

namespace Holdfast.Etcd;

/// <summary>Limits how many calls of one kind run at the same time. Further calls wait in order. Thread-safe.</summary>
internal sealed class CallSlots(int count)
{
    private readonly Channel<bool> _taken = Channel.CreateBounded<bool>(count);

    public async ValueTask<Slot> TakeAsync(CancellationToken cancellation)
    {
        await _taken.Writer.WriteAsync(true, cancellation);
        return new Slot(_taken.Reader);
    }

    public readonly struct Slot(ChannelReader<bool> taken) : IDisposable
    {
        public void Dispose() => taken.TryRead(out _);
    }
}
