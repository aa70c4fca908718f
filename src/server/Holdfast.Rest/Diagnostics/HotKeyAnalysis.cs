using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Counts commands per key in bounded memory, and looks for costly patterns. Thread-safe.</summary>
internal sealed class HotKeyAnalysis(IRouteMap routes, Viewer viewer)
{
    private const int MaxBytes = 4 << 20;
    private const int EntryBytes = 128;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Totals> _keys = [];
    private readonly SpanningWrites _spanning = new(routes);
    private readonly SerialWriters _serial = new();
    private readonly LargeTransfers _large = new();
    private long _bytes;
    private long _commands;
    private bool _isExact = true;

    /// <summary>Counts a completed command. Keys that the viewer may not read are never stored.</summary>
    public void Add(ObservedCommand command)
    {
        lock (_lock)
        {
            _commands++;
            _serial.Add(command);
            bool isReadable = command.Keys.Count > 0;
            for (int i = 0; i < command.Keys.Count; i++)
            {
                if (viewer.MayRead(command.Keys[i]))
                {
                    Count(Encoding.Latin1.GetString(command.Keys[i]), command);
                }
                else
                {
                    isReadable = false;
                }
            }

            if (isReadable)
            {
                _spanning.Add(command);
                _large.Add(command);
            }
        }
    }

    /// <summary>The results so far.</summary>
    public HotKeysBody Report(uint? node, long durationMs, int limit)
    {
        lock (_lock)
        {
            HotKeyBody[] top = [.. _keys.OrderByDescending(static entry => entry.Value.Commands).Take(limit).Select(Describe)];
            HintBody[] hints = [.. _spanning.Hints(), .. _serial.Hints(viewer), .. _large.Hints()];
            return new HotKeysBody(node, durationMs, _commands, _isExact, top, hints);
        }
    }

    private static long SizeOf(string key) => EntryBytes + (sizeof(char) * key.Length);

    private HotKeyBody Describe(KeyValuePair<string, Totals> entry)
    {
        (byte[] key, Totals totals) = (Encoding.Latin1.GetBytes(entry.Key), entry.Value);
        uint partition = routes.PartitionOf(routes.SlotOf(key)).Value;
        return new HotKeyBody(KeyNameBody.Of(key), partition, totals.Commands, totals.Writes, totals.Bytes, totals.Micros);
    }

    private void Count(string key, ObservedCommand command)
    {
        ref Totals totals = ref CollectionsMarshal.GetValueRefOrAddDefault(_keys, key, out bool exists);
        totals = new Totals(
            totals.Commands + 1,
            totals.Writes + (command.IsWrite ? 1 : 0),
            totals.Bytes + (command.Bytes / command.Keys.Count),
            totals.Micros + (command.MayBlock ? 0 : (command.EndMicros - command.StartMicros) / command.Keys.Count));
        _bytes += exists ? 0 : SizeOf(key);
        if (_bytes > MaxBytes)
        {
            DropColdKeys();
        }
    }

    // This runs on an event loop, so it makes a few passes instead of sorting.
    private void DropColdKeys()
    {
        _isExact = false;
        for (long floor = 1; _bytes > MaxBytes / 2; floor *= 2)
        {
            foreach ((string key, Totals totals) in _keys)
            {
                if (totals.Commands <= floor && _bytes > MaxBytes / 2)
                {
                    _keys.Remove(key);
                    _bytes -= SizeOf(key);
                }
            }
        }
    }

    private readonly record struct Totals(long Commands, long Writes, long Bytes, long Micros);
}
