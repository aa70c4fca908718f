using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>
/// Requests short time slices for some threads. Since Linux 6.12, a thread with a shorter slice may preempt others when it wakes, instead
/// of waiting for the end of their slices. Its share of CPU time stays the same. Older kernels ignore the request, and the
/// portable back end makes none. Thread-safe.
/// </summary>
public sealed unsafe partial class ShortSlices
{
    /// <summary>The shortest that the kernel allows.</summary>
    internal const ulong SliceNanoseconds = 100_000;

    // SCHED_OTHER and SCHED_FLAG_RESET_ON_FORK
    private const uint DefaultPolicy = 0;
    private const ulong NotInherited = 1;

    private static readonly (nint GetThreadId, nint SetAttributes, nint GetAttributes) Calls =
        RuntimeInformation.ProcessArchitecture == Architecture.X64 ? (186, 314, 315) : (178, 274, 275);

    private readonly Lock _lock = new();
    private readonly List<nint> _threads = [];
    private bool _isOn;

    /// <summary>The slice of the calling thread; zero if the kernel doesn't report it.</summary>
    internal static ulong CurrentNanoseconds => Read(thread: 0)?.Runtime ?? 0;

    /// <summary>Adds the calling thread, which must outlive the last call of <see cref="Switch"/>.</summary>
    public void AddCallingThread()
    {
        if (Backend.IsPortable)
        {
            return;
        }

        lock (_lock)
        {
            _threads.Add(Call(Calls.GetThreadId, 0, null, 0, 0));
            if (_isOn)
            {
                Apply(_threads[^1]);
            }
        }
    }

    /// <summary>Gives the threads short slices, or the default ones.</summary>
    public void Switch(bool isOn)
    {
        lock (_lock)
        {
            _isOn = isOn;
            _threads.ForEach(Apply);
        }
    }

    private static Attributes? Read(nint thread)
    {
        Attributes attributes = default;
        return Call(Calls.GetAttributes, thread, &attributes, sizeof(Attributes), 0) == 0 ? attributes : null;
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint Call(nint number, nint thread, Attributes* attributes, nint third, nint fourth);

    private void Apply(nint thread)
    {
        // Another policy is the operator's choice. If a container refuses the calls, only latency suffers.
        if (Read(thread) is { Policy: DefaultPolicy } attributes)
        {
            attributes.Runtime = _isOn ? SliceNanoseconds : 0;

            // Threads that these start, such as the JIT compiler's, need no short slices. But the flag would also reset a raised priority.
            attributes.Flags |= attributes.Nice >= 0 ? NotInherited : 0;
            _ = Call(Calls.SetAttributes, thread, &attributes, 0, 0);
        }
    }

    /// <summary><c>struct sched_attr</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Attributes
    {
        internal uint Size;
        internal uint Policy;
        internal ulong Flags;
        internal int Nice;
        internal uint Priority;
        internal ulong Runtime;
        internal ulong Deadline;
        internal ulong Period;
    }
}
