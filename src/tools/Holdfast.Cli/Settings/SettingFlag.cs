using System.CommandLine;

namespace Holdfast.Cli.Settings;

/// <summary>A flag that belongs to a setting, and therefore has an environment variable and a configuration key.</summary>
internal interface ISettingFlag
{
    Setting Setting { get; }
}

/// <inheritdoc cref="ISettingFlag"/>
internal sealed class SettingFlag<T>(Setting setting) : Option<T>(setting.FlagName), ISettingFlag
{
    public Setting Setting { get; } = setting;
}
