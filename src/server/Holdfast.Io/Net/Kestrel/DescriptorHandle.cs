using Holdfast.Net.Linux;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Net.Kestrel;

/// <summary>Closes a socket's descriptor once no thread uses it.</summary>
internal sealed class DescriptorHandle : SafeHandleMinusOneIsInvalid
{
    internal DescriptorHandle(int fd)
        : base(ownsHandle: true) => SetHandle(fd);

    protected override bool ReleaseHandle()
    {
        TcpSocket.Close((int)handle);
        return true;
    }
}
