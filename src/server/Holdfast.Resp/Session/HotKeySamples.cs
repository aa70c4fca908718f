using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp;

/// <summary>
/// Keeps the keys and sizes of a session's pending commands while HOTKEYS or the traffic tap measures. A transaction counts as one command.
/// </summary>
internal sealed class HotKeySamples(HotKeys hotKeys, TrafficTap tap, string client)
{
    private readonly Dictionary<ulong, ObservedCommand> _pending = [];
    private ObservedCommand? _open;

    /// <summary>Whether no command is being measured.</summary>
    public bool IsEmpty => _pending.Count == 0 && _open is null;

    /// <summary>Adds a command, whose keys have their database prefix, to the open sample, before it runs.</summary>
    public void Begin(CommandSpec spec, in RespCommand command)
    {
        _open ??= new ObservedCommand(client);
        _open.Name = spec.FullName;
        _open.MayBlock = spec.MayBlock;
        _open.IsWrite |= spec.IsWrite || (spec.RunsScript && !spec.Name.EndsWith("_ro", StringComparison.Ordinal));
        _open.Bytes += command.Bytes;
        KeyArguments keys = spec.Keys.AreKeys ? spec.Keys.In(command) : default;
        for (int i = 0; i < keys.Count; i++)
        {
            _open.AddKey(command[keys[i]]);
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
    public void Complete(ulong number, long startMicros, long endMicros)
    {
        if (!_pending.Remove(number, out ObservedCommand? sample))
        {
            return;
        }

        (sample.StartMicros, sample.EndMicros) = (startMicros, endMicros);
        tap.Publish(sample);
        if (hotKeys.IsOn)
        {
            List<string> names = [.. sample.Keys.Select(static key => Encoding.Latin1.GetString(KeyDatabase.NameOf(key)))];
            hotKeys.Add(names, sample.MayBlock ? 0 : endMicros - startMicros, sample.Bytes);
        }
    }
}
