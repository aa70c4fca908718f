using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Holdfast.Disk.Portable;

/// <summary>Creates files and folders with an access control list of their own, instead of the one that they would inherit.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsPermissions
{
    /// <summary>Creates a folder that only this user can open. Its content inherits that.</summary>
    public static void CreatePrivateFolder(string path) => new DirectoryInfo(path).Create(
        OwnerOnly(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit));

    /// <summary>Opens a file. If it is new, only this user can open it.</summary>
    public static FileStream OpenPrivate(string path, FileStreamOptions options) =>
        Open(path, options, OwnerOnly(new FileSecurity(), InheritanceFlags.None));

    /// <summary>Opens a file. If it is new, it gets the list of another file.</summary>
    public static FileStream OpenLike(string path, FileStreamOptions options, string model)
    {
        byte[] list = new FileInfo(model).GetAccessControl(AccessControlSections.Access).GetSecurityDescriptorBinaryForm();
        var security = new FileSecurity();
        security.SetSecurityDescriptorBinaryForm(list, AccessControlSections.Access);
        return Open(path, options, security);
    }

    // The method that takes a list can neither reserve space nor append, so it only creates the empty file. Overwriting keeps the list.
    private static FileStream Open(string path, FileStreamOptions options, FileSecurity security)
    {
        bool mustBeNew = options.Mode == FileMode.CreateNew;
        if (mustBeNew || !File.Exists(path))
        {
            FileMode mode = mustBeNew ? FileMode.CreateNew : FileMode.OpenOrCreate;
            const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
            new FileInfo(path).Create(mode, FileSystemRights.Write, Shared, bufferSize: 1, FileOptions.None, security).Dispose();
        }

        options.Mode = mustBeNew ? FileMode.Create : options.Mode;
        return BusyFiles.Retry(() => new FileStream(path, options));
    }

    private static T OwnerOnly<T>(T security, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        using var identity = WindowsIdentity.GetCurrent();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(new FileSystemAccessRule(
            identity.User!, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        return security;
    }
}
