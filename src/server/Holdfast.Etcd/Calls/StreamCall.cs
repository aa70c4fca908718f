using Google.Protobuf;
using Grpc.Core;

namespace Holdfast.Etcd;

/// <summary>A call with a stream of responses.</summary>
internal sealed class StreamCall<TRequest, TResponse>(EtcdCall call, IMessageStream<TRequest, TResponse> messages)
    where TRequest : class
    where TResponse : IMessage
{
    /// <summary>How long a call that has ended waits for its client to take the last response.</summary>
    private static readonly TimeSpan LastWriteTimeout = TimeSpan.FromSeconds(1);

    public EtcdCall Call => call;

    /// <summary>The request of a method that takes only one.</summary>
    public async ValueTask<TRequest> ReadOnlyRequestAsync() =>
        await messages.ReadAsync(call.Cancellation) ?? throw EtcdErrors.Of(StatusCode.InvalidArgument, "the request is missing");

    /// <summary>Handles requests while responses are written. The call lasts until the writer returns, or either of them fails.</summary>
    /// <param name="read">Reads all requests with the function that it is given.</param>
    /// <param name="write">Writes all responses.</param>
    public async Task RunAsync(Func<Func<ValueTask<TRequest?>>, Task> read, Func<Task> write)
    {
        Task reading = ReadAllAsync(read);
        try
        {
            await write();
        }
        finally
        {
            // The server reuses the request's objects, so no read may outlast the call.
            call.End(EtcdErrors.Stopped);
            await reading;
        }
    }

    /// <summary>Writes a response. If the call ends while the client doesn't read, it resets the stream to free the memory.</summary>
    public async ValueTask WriteAsync(TResponse response)
    {
        await call.ReserveResponseAsync(response.CalculateSize());
        call.CheckLogin();
        call.Cancellation.ThrowIfCancellationRequested();
        Task writing = messages.WriteAsync(response);
        call.Memory.BeginResponse();
        await writing.WaitAsync(call.Cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writing.IsCompleted)
        {
            await writing.WaitAsync(LastWriteTimeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!writing.IsCompleted)
        {
            call.Http.Abort();
        }

        await writing;
        call.Memory.EndResponse();
        call.ReleaseReplies();
    }

    private async Task ReadAllAsync(Func<Func<ValueTask<TRequest?>>, Task> read)
    {
        try
        {
            await read(async () =>
            {
                TRequest? request = await messages.ReadAsync(call.Cancellation);
                call.CheckLogin();
                return request;
            });
        }
        catch (RpcException error)
        {
            call.End(error);
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException || call.Cancellation.IsCancellationRequested)
        {
            call.End(new RpcException(Status.DefaultCancelled));
        }
        catch
        {
            call.End(EtcdErrors.Stopped);
            throw;
        }
    }
}
