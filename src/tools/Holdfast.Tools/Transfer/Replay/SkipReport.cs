using Holdfast.Primitives;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Replay;

/// <summary>Reports and counts the keys and commands that were skipped because the cluster can't store them. Thread-safe.</summary>
/// <param name="notify">Gets a line at once for the first command of each name, and for each of the first keys.</param>
internal sealed class SkipReport(Action<string> notify)
{
    private const int MaxNamedKeys = 100;
    private const int MaxUnstorableKeys = 10;
    private const int MaxShownBytes = 100;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, (long Count, string First)> _commands = new(StringComparer.Ordinal);
    private readonly HashSet<SourceKey> _named = [];
    private readonly List<string> _unstorable = [];

    /// <summary>The keys that a replay skips.</summary>
    public MissingKeys Missing { get; } = new();

    /// <summary>Keys whose commands failed after later commands were planned. They become missing once those are applied.</summary>
    public MissingKeys Damaged { get; } = new();

    /// <summary>Whether a key of a type that clusters have was left out.</summary>
    public bool HasKeys => _named.Count > 0;

    /// <summary>The names of the commands.</summary>
    public IEnumerable<string> Names => _commands.Keys;

    /// <summary>A line for each name of a command.</summary>
    public IEnumerable<string> Lines => _commands.Select(command =>
        $"skipped {Plural.Grouped(command.Value.Count, $"{command.Key} command")}; the first was on {command.Value.First}");

    /// <summary>The first keys that no cluster can have. They are not among the <see cref="Missing"/> ones.</summary>
    public IReadOnlyList<string> Unstorable
    {
        get
        {
            lock (_lock)
            {
                return [.. _unstorable];
            }
        }
    }

    public static string Describe(SourceKey key) => $"the key {Shown(key.Bytes)} of database {key.Database}";

    /// <summary>Forgets what was skipped, because a new copy replaces all data.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            Missing.Load(null);
            Damaged.Load(null);
            _commands.Clear();
            _unstorable.Clear();
        }
    }

    /// <summary>Passes on a warning that is about no particular key.</summary>
    public void Warn(string line)
    {
        lock (_lock)
        {
            notify(line);
        }
    }

    public void AddCommand(ReplayCommand command, string why)
    {
        lock (_lock)
        {
            if (!_commands.TryGetValue(command.Name, out (long Count, string First) known))
            {
                known.First = $"{Shown(command.Words.Length > 1 ? command.Words[1] : [])}: {why}";
                notify($"skipped {command.Name} {known.First}");
            }
            else if (command is { Name: "FT.CREATE" or "FT.ALTER", Words: [_, var index, ..] } && known.Count < MaxNamedKeys)
            {
                // Each of these indexes needs the operator's attention.
                notify($"skipped {command.Name} {Shown(index)}: {why}");
            }

            _commands[command.Name] = (known.Count + 1, known.First);
        }
    }

    /// <summary>Reports a key; it is the caller's job to add it to <see cref="Missing"/>.</summary>
    public void AddKey(SourceKey key, string why)
    {
        lock (_lock)
        {
            if (key.Problem is not null && _unstorable.Count < MaxUnstorableKeys && !_unstorable.Contains(Describe(key)))
            {
                _unstorable.Add(Describe(key));
            }

            if (_named.Count <= MaxNamedKeys && _named.Add(key))
            {
                notify(_named.Count > MaxNamedKeys
                    ? "more keys were skipped, but they are not listed"
                    : $"skipped {Describe(key)}: {why}");
            }
        }
    }

    /// <summary>A key or word for a message.</summary>
    public static string Shown(byte[] word) =>
        word.Length <= MaxShownBytes ? PlainText.Of(word) : $"{PlainText.Of(word.AsSpan(0, MaxShownBytes))}…";
}
