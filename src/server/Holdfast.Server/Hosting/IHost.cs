using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>A node or a proxy that runs.</summary>
internal interface IHost : IAsyncDisposable
{
    /// <summary>What it shows of its cluster.</summary>
    ClusterViewSource View { get; }

    /// <summary>The address that others reach it at.</summary>
    string Address { get; }

    /// <summary>Ends when it can't go on, with the reason.</summary>
    Task<Exception> Failed { get; }

    /// <summary>Asks each loop to leave the buffers that it keeps for reuse to the garbage collector.</summary>
    void ReleaseBuffers();

    /// <summary>Takes no more, answers what is under way and lets its clients go.</summary>
    Task StopAsync();
}
