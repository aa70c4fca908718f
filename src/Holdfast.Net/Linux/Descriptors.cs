using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>The descriptors of this process: files and sockets alike.</summary>
public static unsafe class Descriptors
{
    private const int OpenFiles = 7;

    /// <summary>
    /// How many there may be: the soft limit, which .NET raises to the hard one when it starts. The portable poller has
    /// a limit of its own.
    /// </summary>
    public static int Limit
    {
        get
        {
            if (Backend.IsPortable)
            {
                return (int)Math.Min(SystemCalls.OpenFileLimit, SelectPoller.MaxSockets);
            }

            Libc.ResourceLimit limit;
            return Libc.GetLimit(OpenFiles, &limit) == 0 ? (int)Math.Min(limit.Soft, int.MaxValue) : int.MaxValue;
        }
    }
}
