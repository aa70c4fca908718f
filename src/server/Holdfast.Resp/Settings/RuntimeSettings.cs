using System.Text;

namespace Holdfast.Resp.Settings;

/// <summary>A setting that CONFIG REWRITE saved.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">The value that it had at runtime.</param>
/// <param name="Replaces">The value that the node's flags and configuration gave it.</param>
public sealed record SavedSetting(string Name, string Value, string Replaces);

/// <summary>
/// Sets the settings that CONFIG SET can change when a node starts, and finds those that CONFIG REWRITE saves. A saved value applies
/// only while the configured value that it replaced is unchanged, so an operator's later change of a flag always takes effect.
/// </summary>
/// <param name="server">The server of the first engine.</param>
/// <param name="save">Durably replaces the saved settings; null if the process has no data directory.</param>
public sealed class RuntimeSettings(RespServer server, Action<IReadOnlyList<SavedSetting>>? save)
{
    private Dictionary<string, string> _configured = [];

    /// <summary>Checks a configured value, and returns the action that sets it on the first engine's thread.</summary>
    /// <exception cref="FormatException">The value is not valid.</exception>
    public Action Plan(string name, string value) => ConfigValues.Plan(server, name, Encoding.UTF8.GetBytes(value)) switch
    {
        { Change: { } change } => change,
        { Refusal: var refusal } => throw new FormatException($"{name} can't be '{value}': {refusal ?? "it can't be changed"}"),
    };

    /// <summary>The current values. Called on the first engine's thread.</summary>
    public Dictionary<string, string> Read() => ConfigValues.Changeables(server).ToDictionary();

    /// <summary>Applies the saved settings on top of the configured ones, and returns those that still apply.</summary>
    public IReadOnlyList<SavedSetting> Restore(IEnumerable<SavedSetting> saved)
    {
        _configured = Read();
        List<SavedSetting> applied = [];
        foreach (SavedSetting setting in saved.Where(setting => _configured.GetValueOrDefault(setting.Name) == setting.Replaces))
        {
            if (ConfigValues.Plan(server, setting.Name, Encoding.UTF8.GetBytes(setting.Value)).Change is { } change)
            {
                change();
                applied.Add(setting);
            }
        }

        return applied;
    }

    /// <summary>Returns the slow work that saves the current values and gives its error; null if there is nowhere to save them.</summary>
    internal Func<string?>? PlanRewrite()
    {
        IReadOnlyDictionary<string, string> shared = server.SharedSettings().Values;
        SavedSetting[] changed =
        [
            .. from setting in ConfigValues.Changeables(server)
               where !shared.ContainsKey(setting.Name) && _configured[setting.Name] != setting.Value
               select new SavedSetting(setting.Name, setting.Value, _configured[setting.Name]),
        ];
        return save is null ? null : () =>
        {
            try
            {
                save(changed);
                return null;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                return $"Rewriting config file: {failure.Message}";
            }
        };
    }
}
