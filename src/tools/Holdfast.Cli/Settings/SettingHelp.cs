namespace Holdfast.Cli.Settings;

/// <summary>The groups of settings, in the order in which the help and the settings reference list them.</summary>
internal enum Subject
{
    Cluster,
    NewCluster,
    Network,
    Storage,
    Memory,
    Security,
    Monitoring,
    Performance,
    Benchmark,
    Migration,
    Connection,
}

/// <summary>How the help and the settings reference describe a setting.</summary>
/// <param name="Subject">The group that lists it.</param>
/// <param name="Value">The placeholder for its value; null for a switch.</param>
/// <param name="Meaning">What it does.</param>
/// <param name="Default">Its default, as a value or in words; null if it has none.</param>
internal sealed record SettingHelp(Subject Subject, string? Value, string Meaning, string? Default = null)
{
    public string Heading => Subject switch
    {
        Subject.NewCluster => "New cluster (used only when the cluster is created)",
        Subject.Storage => "Storage and backups",
        Subject.Memory => "Memory and limits",
        Subject.Migration => "Old server",
        _ => Subject.ToString(),
    };
}
