using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Net.Kestrel;

/// <summary>What Kestrel accepts from instead of a port.</summary>
internal sealed class HandoffListener(HandoffEndPoint endPoint, HandoffQueue queue) : IConnectionListener
{
    public EndPoint EndPoint => endPoint;

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (await queue.Reader.WaitToReadAsync(cancellationToken))
        {
            if (queue.Reader.TryRead(out HandedOff connection))
            {
                return new HandoffConnection(connection, endPoint);
            }
        }

        return null;
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        queue.Close();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        queue.Close();
        queue.CloseWaiting();
        return ValueTask.CompletedTask;
    }
}
