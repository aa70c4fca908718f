using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk.Tests;

public sealed class SystemCallTests
{
    private const int InputOutputError = 5;

    private static readonly SafeFileHandle File = new(-1, ownsHandle: false);

    [Fact]
    public void An_interrupted_call_is_made_again() =>
        Assert.Equal(0, SystemCall.Run(Failing(NativeMethods.InterruptedCall, NativeMethods.InterruptedCall), File));

    [Fact]
    public void Any_other_failure_is_told_and_the_call_not_repeated() =>
        Assert.Equal(InputOutputError, SystemCall.Run(Failing(NativeMethods.InterruptedCall, InputOutputError), File));

    [Theory]
    [InlineData(NativeMethods.InvalidArgument)]
    [InlineData(NativeMethods.NotSupported)]
    [InlineData(NativeMethods.BadDescriptor)]
    public void A_file_system_that_can_t_sync_folders_has_lost_nothing(int error) =>
        Assert.Equal(0, SystemCall.SyncFolder(Failing(NativeMethods.InterruptedCall, error), File));

    [Fact]
    public void A_folder_that_the_disk_failed_to_sync_is_a_failure() =>
        Assert.Equal(InputOutputError, SystemCall.SyncFolder(Failing(InputOutputError), File));

    /// <summary>A call that fails with these errors in turn, then succeeds.</summary>
    private static Func<SafeFileHandle, int> Failing(params int[] errors)
    {
        var left = new Queue<int>(errors);
        return _ =>
        {
            if (!left.TryDequeue(out int error))
            {
                return 0;
            }

            Marshal.SetLastPInvokeError(error);
            return -1;
        };
    }
}
