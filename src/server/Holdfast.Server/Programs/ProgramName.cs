namespace Holdfast.Server;

/// <summary>How people start this program here, for messages that name a command to type.</summary>
public static class ProgramName
{
    /// <summary><c>./holdfast</c> from a checkout, whose script says so in a variable; else the name under which it is installed.</summary>
    public static string Typed { get; } = Environment.GetEnvironmentVariable("HOLDFAST_STARTED_AS") is { Length: > 0 } name ? name : "holdfast";
}
