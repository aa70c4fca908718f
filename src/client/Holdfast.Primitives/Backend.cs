namespace Holdfast.Primitives;

/// <summary>
/// Chooses how this process uses the network, disk and memory: through Linux's own system calls, or through .NET's portable APIs.
/// </summary>
public static class Backend
{
    /// <summary>The environment variable that selects the portable back end on Linux. Child processes inherit it.</summary>
    public const string Variable = "HOLDFAST_BACKEND";

    private const string Portable = "portable";
    private const string Linux = "linux";

    /// <summary>Whether the portable back end is in use. If not, the system is Linux.</summary>
    public static bool IsPortable { get; } = !OperatingSystem.IsLinux() || Environment.GetEnvironmentVariable(Variable) == Portable;

    /// <summary>What is wrong with a value of <see cref="Variable"/>; null if it is valid.</summary>
    public static string? Check(string? value) => value switch
    {
        null or "" or Portable => null,
        Linux => OperatingSystem.IsLinux() ? null : $"{Variable}={Linux} needs Linux",
        _ => $"{Variable} must be '{Linux}' or '{Portable}'",
    };
}
