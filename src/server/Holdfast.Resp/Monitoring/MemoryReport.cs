using System.Globalization;
using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Monitoring;

/// <summary>The highest memory use that was sampled since the start, or since CONFIG RESETSTAT. Thread-safe.</summary>
internal sealed class MemoryPeak
{
    private long _bytes;

    /// <summary>Adds a sample, and returns the peak.</summary>
    public long Observe(long bytes)
    {
        long peak = Volatile.Read(ref _bytes);
        while (bytes > peak && Interlocked.CompareExchange(ref _bytes, bytes, peak) != peak)
        {
            peak = Volatile.Read(ref _bytes);
        }

        return Math.Max(peak, bytes);
    }

    /// <summary>Forgets all samples.</summary>
    public void Reset() => Volatile.Write(ref _bytes, 0);
}

/// <summary>A node's memory at one moment, for INFO and MEMORY.</summary>
internal sealed class MemoryReport
{
    // Below this, the runtime's own memory dominates, and ratios say nothing.
    private const long SmallBytes = 256 << 20;

    private readonly RespServer _server;
    private readonly MemorySettings _settings;
    private readonly long _resident = Environment.WorkingSet;
    private readonly long _used;
    private readonly long _peak;
    private readonly long _clients;

    /// <summary>Measures the memory. Call it on an engine's thread.</summary>
    public MemoryReport(RespServer server)
    {
        (_server, _settings) = (server, server.Identity.MemorySettings);
        _used = server.Identity.Memory?.UsedMemoryBytes ?? 0;
        _peak = server.MemoryPeak.Observe(_used);
        _clients = server.Budget.Requests.UsedBytes + server.Budget.Replies.UsedBytes;
    }

    /// <summary>The fields of INFO memory.</summary>
    public IEnumerable<(string Name, object Value)> Fields =>
    [
        .. Size("used_memory", _used),
        .. Size("used_memory_rss", _resident),
        .. Size("used_memory_peak", _peak),
        ("used_memory_peak_perc", Fixed(100 * Ratio(_used, _peak)) + "%"),
        ("used_memory_dataset", _used),
        .. Size("total_system_memory", GC.GetGCMemoryInfo().TotalAvailableMemoryBytes),
        .. Size("maxmemory", _settings.MaxBytes),
        ("maxmemory_policy", _settings.Policy.Name()),
        ("mem_fragmentation_ratio", Fixed(Ratio(_resident, _used))),
        ("mem_fragmentation_bytes", _resident - _used),
        ("mem_clients_normal", _clients),
        ("mem_clients_slaves", 0),
        ("mem_replication_backlog", 0),
        .. _server.Identity.MemoryParts().Select(static part => ("mem_resident_" + part.Name, (object)part.Bytes)),
        ("mem_allocator", "holdfast"),
        ("active_defrag_running", 0),
        ("number_of_cached_scripts", _server.Scripts.Count),
        ("number_of_libraries", _server.Libraries().All.Count),
    ];

    /// <summary>Writes the reply of MEMORY STATS.</summary>
    public void WriteStatistics(RespWriter writer)
    {
        ClusterView view = _server.Cluster.Current;
        long keys = view.Partitions.Where(partition => partition.Replicas.Any(replica => replica.Node == view.Self)).Sum(held => held.Keys);
        (string Name, long Value)[] counts =
        [
            ("peak.allocated", _peak), ("total.allocated", _used), ("replication.backlog", 0), ("clients.slaves", 0),
            ("clients.normal", _clients), ("keys.count", keys), ("keys.bytes-per-key", keys == 0 ? 0 : _used / keys),
            ("dataset.bytes", _used), ("allocator.resident", _resident), ("fragmentation.bytes", _resident - _used),
            .. _server.Identity.MemoryParts().Select(static part => ("resident." + part.Name, part.Bytes)),
        ];
        (string Name, double Value)[] ratios = [("peak.percentage", 100 * Ratio(_used, _peak)), ("fragmentation", Ratio(_resident, _used))];
        writer.Map(counts.Length + ratios.Length);
        foreach ((string name, long value) in counts)
        {
            writer.Bulk(name);
            writer.Integer(value);
        }

        foreach ((string name, double value) in ratios)
        {
            writer.Bulk(name);
            writer.Double(value);
        }
    }

    /// <summary>The text of MEMORY DOCTOR.</summary>
    public string Diagnose()
    {
        (bool Applies, string Text)[] checks =
        [
            (_settings is { MaxBytes: > 0, Policy: EvictionPolicy.NoEviction } && Ratio(_used, _settings.MaxBytes) >= 0.9,
                $"Keys use at least 90 % of maxmemory ({Human(_settings.MaxBytes)}). When they reach that limit, writes are refused. "
                + "Raise maxmemory or choose an eviction policy."),
            (_peak > SmallBytes && _peak > 1.5 * _used,
                $"Memory used by keys peaked at {Human(_peak)}. The process may keep that memory for reuse."),
            (_used > SmallBytes && _resident > 2 * _peak, "The process uses over twice as much memory as the keys did at their peak."),
            (_clients > SmallBytes / 4, $"Client buffers hold {Human(_clients)} of requests and unread replies. See omem in CLIENT LIST."),
        ];
        string findings = string.Concat(checks.Where(static check => check.Applies).Select(static check => $" * {check.Text}\n"));
        return $"This node's keys use {Human(_used)} of memory, and the whole process uses {Human(_resident)}.\n"
            + (findings.Length == 0 ? "No memory problems were found.\n" : findings);
    }

    /// <summary>The text of MEMORY MALLOC-STATS.</summary>
    public string DescribeAllocators() => string.Create(
        CultureInfo.InvariantCulture,
        $"Resident: {_resident}\nKeys and values: {_used}\nManaged heap, allocated: {GC.GetTotalMemory(forceFullCollection: false)}\n"
        + $"Managed heap, committed: {GC.GetGCMemoryInfo().TotalCommittedBytes}\n");

    private static (string, object)[] Size(string name, long bytes) => [(name, bytes), (name + "_human", Human(bytes))];

    private static double Ratio(long part, long whole) => whole == 0 ? 0 : (double)part / whole;

    private static string Fixed(double value) => value.ToString("F2", CultureInfo.InvariantCulture);

    private static string Human(long bytes)
    {
        string[] units = ["B", "K", "M", "G", "T"];
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < units.Length - 1)
        {
            value /= 1024;
            unit++;
        }

        return value.ToString(unit == 0 ? "F0" : "F2", CultureInfo.InvariantCulture) + units[unit];
    }
}
