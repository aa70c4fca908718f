namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// The scripts that have recently exceeded <see cref="RoundLimits.FetchedBytes"/> on this engine. A run on guessed values shows only what
/// a script may need, and finding out takes as long as the largest script that fits. So a flood of equal calls pays for that only once.
/// </summary>
internal sealed class OversizedScripts(ScriptServices services)
{
    private const long KeptMicros = 10_000_000;
    private const int MaxScripts = 64;

    private readonly List<(string Name, long EndMicros)> _scripts = [];

    /// <summary>The first script of a call has exceeded the limit with real values.</summary>
    public void Add(ScriptCall call)
    {
        if (call.Program?.Name is { } name)
        {
            _scripts.RemoveRange(0, Math.Max(0, _scripts.Count + 1 - MaxScripts));
            _scripts.Add((name, services.NowMicros + KeptMicros));
        }
    }

    /// <summary>Whether a call runs one of these scripts, and has asked for more than the limit again.</summary>
    public bool Contains(ScriptCall call) => call.WantedBytes > services.Limits.FetchedBytes && Contains(call.Program!.Name);

    private bool Contains(string? name) => _scripts.Exists(script => script.Name == name && script.EndMicros > services.NowMicros);
}
