using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdWatch;

namespace Holdfast.Etcd;

/// <summary>The <see cref="WatchStream"/> of a long call, for one task that makes requests and one that takes responses.</summary>
internal sealed class HostedWatch : IDisposable
{
    private readonly EtcdCall _call;
    private readonly WatchHost _host;
    private readonly WatchStream _stream;
    private TaskCompletionSource? _changed;

    public HostedWatch(EtcdCall call)
    {
        (_call, _host) = (call, call.Space.Watches);
        lock (_host.Lock)
        {
            _stream = _host.Hub.Open(call.RequiresLeader, OnChanged);
            _host.Calls.Add(call);
        }
    }

    /// <summary>The latest header that the hub had seen at the last <see cref="TakeAsync"/>.</summary>
    public SpaceHeader Header { get; private set; }

    /// <summary>Makes a request once the stream has room for it.</summary>
    public async ValueTask RequestAsync(Action<WatchStream> request)
    {
        while (true)
        {
            Task changed;
            lock (_host.Lock)
            {
                if (_stream.AcceptsRequests)
                {
                    request(_stream);
                    _host.Advance();
                    return;
                }

                changed = NextChange();
            }

            await changed.WaitAsync(_call.Cancellation);
        }
    }

    /// <summary>Waits for responses. They count as the stream's backlog until the next call.</summary>
    public async ValueTask<IReadOnlyList<WatchResponse>> TakeAsync()
    {
        while (true)
        {
            Task changed;
            lock (_host.Lock)
            {
                bool wasFull = !_stream.AcceptsRequests;
                IReadOnlyList<WatchResponse> responses = _stream.Take();
                if (wasFull && _stream.AcceptsRequests)
                {
                    OnChanged();
                }

                // Registered first, because the hub may add responses when it advances.
                changed = responses.Count > 0 ? Task.CompletedTask : NextChange();
                _host.Advance();
                if (responses.Count > 0)
                {
                    Header = _host.Hub.Header;
                    return responses;
                }
            }

            await changed.WaitAsync(_call.Cancellation);
        }
    }

    public void Dispose()
    {
        lock (_host.Lock)
        {
            _host.Calls.Remove(_call);
            _stream.Close();
            _host.Advance();
        }
    }

    private Task NextChange() => (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    private void OnChanged()
    {
        if (_stream.Failure is { } fault)
        {
            // After Unavailable, clients reconnect and resume their watches.
            _call.End(fault.Code == FaultCode.Overloaded ? EtcdErrors.Of(StatusCode.Unavailable, fault.Detail) : EtcdErrors.Of(fault));
        }

        _changed?.SetResult();
        _changed = null;
    }
}
