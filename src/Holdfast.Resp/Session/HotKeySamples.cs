using System.Text;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Server;

namespace Holdfast.Resp;

/// <summary>Keeps the keys and sizes of a session's pending commands while HOTKEYS measures. A transaction counts as one command.</summary>
internal sealed class HotKeySamples(HotKeys hotKeys)
{
    // Ranking the keys takes a lock that all engines need.
    private const int MaxKeys = 1_000;

    private readonly Dictionary<ulong, Sample> _pending = [];
    private Sample? _open;

    /// <summary>Whether no command is being measured.</summary>
    public bool IsEmpty => _pending.Count == 0 && _open is null;

    /// <summary>Adds a command to the open sample, before it runs.</summary>
    public void Begin(CommandSpec spec, in RespCommand command)
    {
        _open ??= new Sample();
        _open.Bytes += command.Bytes;
        KeyArguments keys = spec.Keys.AreKeys ? spec.Keys.In(command) : default;
        for (int i = 0; i < keys.Count && _open.Keys.Count < MaxKeys; i++)
        {
            _open.Keys.Add(Encoding.Latin1.GetString(command[keys[i]]));
        }
    }

    /// <summary>Closes the open sample. It is kept only if its command has become pending, with this number.</summary>
    public void End(ulong? number)
    {
        if (number is { } pending && _open is { Keys.Count: > 0 })
        {
            _pending[pending] = _open;
        }

        _open = null;
    }

    /// <summary>Adds a reply's bytes to a pending command.</summary>
    public void CountReply(ulong number, int bytes) => _pending.GetValueOrDefault(number)?.Bytes += bytes;

    /// <summary>Counts a command that has completed.</summary>
    public void Complete(ulong number, long micros)
    {
        if (_pending.Remove(number, out Sample? sample))
        {
            hotKeys.Add(sample.Keys, micros, sample.Bytes);
        }
    }

    private sealed class Sample
    {
        public List<string> Keys { get; } = [];

        public long Bytes { get; set; }
    }
}
