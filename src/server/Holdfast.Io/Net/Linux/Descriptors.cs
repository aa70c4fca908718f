using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>The descriptors of this process: files and sockets alike.</summary>
public static class Descriptors
{
    /// <summary>Raises their limit as far as possible, and returns it. The portable poller has a limit of its own.</summary>
    public static int RaiseLimit() =>
        (int)Math.Min(SystemCalls.RaiseOpenFileLimit(), (ulong)(Backend.IsPortable ? SelectPoller.MaxSockets : int.MaxValue));
}
