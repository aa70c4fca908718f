using System.Text;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Monitoring;

/// <summary>The arguments of HOTKEYS START. A duration of zero means until HOTKEYS STOP.</summary>
internal sealed record HotKeyOptions(bool ByTime, bool ByBytes, int Count = 10, long DurationSeconds = 0, long SampleRatio = 1);

/// <summary>A node's measurement for HOTKEYS, which sums the time and bytes of commands per key. Thread-safe.</summary>
internal sealed class HotKeys
{
    private readonly Lock _lock = new();
    private volatile bool _isOn;
    private Measurement? _current;

    /// <summary>Whether commands are being measured.</summary>
    public bool IsOn => _isOn;

    /// <summary>Starts a new measurement; false if one is running.</summary>
    public bool TryStart(HotKeyOptions options, IRespClock clock)
    {
        lock (_lock)
        {
            if (_isOn)
            {
                return false;
            }

            _current = new Measurement(options, clock.UnixTimeMicroseconds / 1000, Usage.Read(clock));
            return _isOn = true;
        }
    }

    /// <summary>Stops the measurement and keeps its results; false if none is running.</summary>
    public bool TryStop(IRespClock clock)
    {
        lock (_lock)
        {
            if (!_isOn)
            {
                return false;
            }

            _current!.End = Usage.Read(clock);
            _isOn = false;
            return true;
        }
    }

    /// <summary>Drops the results; false if the measurement is running.</summary>
    public bool TryReset()
    {
        lock (_lock)
        {
            _current = _isOn ? _current : null;
            return !_isOn;
        }
    }

    /// <summary>Stops the measurement if its duration is over.</summary>
    public void Expire(IRespClock clock)
    {
        if (!_isOn)
        {
            return;
        }

        lock (_lock)
        {
            if (_current is { Options.DurationSeconds: > 0 and var seconds } && clock.MonotonicMs - _current.Start.Ms >= seconds * 1000)
            {
                TryStop(clock);
            }
        }
    }

    /// <summary>Counts a completed command. Its keys share its time and bytes equally.</summary>
    public void Add(List<string> keys, long micros, long bytes)
    {
        lock (_lock)
        {
            if (_isOn)
            {
                _current!.Add(keys, micros, bytes);
            }
        }
    }

    /// <summary>Writes the reply of HOTKEYS GET.</summary>
    public void Write(RespWriter writer, IRespClock clock)
    {
        lock (_lock)
        {
            if (_current is null)
            {
                writer.Null();
            }
            else
            {
                _current.Write(writer, _current.End ?? Usage.Read(clock));
            }
        }
    }

    private readonly record struct Usage(long Ms, Environment.ProcessCpuUsage Cpu)
    {
        public static Usage Read(IRespClock clock) => new(clock.MonotonicMs, Environment.CpuUsage);
    }

    private sealed class Measurement(HotKeyOptions options, long startUnixMs, Usage start)
    {
        private readonly KeyRanking _byTime = new();
        private readonly KeyRanking _byBytes = new();
        private long _micros;
        private long _bytes;
        private long _commands;

        public HotKeyOptions Options => options;

        public Usage Start => start;

        public Usage? End { get; set; }

        public void Add(List<string> keys, long micros, long bytes)
        {
            _micros += micros;
            _bytes += bytes;

            // Hashing the counter keeps the sample from following a cycle in the workload.
            if ((((ulong)++_commands * 0x9E3779B97F4A7C15) >> 33) % (ulong)options.SampleRatio != 0)
            {
                return;
            }

            foreach (string key in keys)
            {
                if (options.ByTime)
                {
                    _byTime.Add(key, micros / keys.Count);
                }

                if (options.ByBytes)
                {
                    _byBytes.Add(key, bytes / keys.Count);
                }
            }
        }

        public void Write(RespWriter writer, Usage end)
        {
            writer.Array(1);
            writer.Map(7 + (options.ByTime ? 3 : 0) + (options.ByBytes ? 2 : 0));
            Field(writer, "tracking-active", End is null ? 1 : 0);
            Field(writer, "sample-ratio", options.SampleRatio);
            writer.Bulk("selected-slots"u8);
            writer.Array(1);
            writer.Array(2);
            writer.Integer(0);
            writer.Integer(Slot.Count - 1);
            Field(writer, "all-commands-all-slots-us", _micros);
            Field(writer, "net-bytes-all-commands-all-slots", _bytes);
            Field(writer, "collection-start-time-unix-ms", startUnixMs);
            Field(writer, "collection-duration-ms", end.Ms - start.Ms);
            if (options.ByTime)
            {
                Field(writer, "total-cpu-time-user-ms", (long)(end.Cpu.UserTime - start.Cpu.UserTime).TotalMilliseconds);
                Field(writer, "total-cpu-time-sys-ms", (long)(end.Cpu.PrivilegedTime - start.Cpu.PrivilegedTime).TotalMilliseconds);
            }

            if (options.ByBytes)
            {
                Field(writer, "total-net-bytes", _bytes);
            }

            if (options.ByTime)
            {
                WriteRanking(writer, "by-cpu-time-us", _byTime);
            }

            if (options.ByBytes)
            {
                WriteRanking(writer, "by-net-bytes", _byBytes);
            }
        }

        private static void Field(RespWriter writer, string name, long value)
        {
            writer.Bulk(name);
            writer.Integer(value);
        }

        private void WriteRanking(RespWriter writer, string name, KeyRanking ranking)
        {
            KeyValuePair<string, long>[] top = ranking.Top(options.Count);
            writer.Bulk(name);
            writer.Array(2 * top.Length);
            foreach ((string key, long sum) in top)
            {
                writer.Bulk(Encoding.Latin1.GetBytes(key));
                writer.Integer(sum);
            }
        }
    }
}
