using Holdfast.Client;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>The cluster that is being verified.</summary>
internal interface ITestbed : IAsyncDisposable
{
    /// <summary>Identifies it in the output.</summary>
    string Description { get; }

    /// <summary>How clients connect to it.</summary>
    HoldfastClientOptions Clients { get; }

    HealthProbe Health { get; }

    /// <summary>The directory with its data and logs; null for an external cluster.</summary>
    string? Folder { get; }

    /// <summary>Starts it, unless it is already running.</summary>
    Task StartAsync();

    /// <summary>Prepares the healthy cluster for faults, and returns them. Call it before clients write.</summary>
    IFaults EnableFaults();

    /// <summary>Describes a process that exited although it should run; null if none did.</summary>
    string? FindExited();
}
