namespace Holdfast.Api;

/// <summary>What a command does with a key.</summary>
[Flags]
public enum KeyAccess
{
    /// <summary>Nothing that shows or changes its value: whether it is there, or of which type.</summary>
    None = 0,

    /// <summary>Shows its value, or what depends on it.</summary>
    Read = 1,

    /// <summary>Changes or removes it.</summary>
    Write = 2,

    /// <summary>Both.</summary>
    Both = Read | Write,
}
