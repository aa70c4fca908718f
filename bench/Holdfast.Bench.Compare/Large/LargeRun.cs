using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Bench.Compare.Meters;
using Holdfast.Bench.Compare.Report;
using Holdfast.Bench.Compare.Rows;
using Holdfast.Bench.Compare.Systems;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Bench.Compare.Large;

/// <summary>Large values at one node and through one of three: reads beside the loopback alone, writes beside the disk alone.</summary>
internal sealed class LargeRun(LargeOptions options, string directory, Action<string> progress)
{
    private const int Keys = 16;
    private const int MiB = 1 << 20;

    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(0.5);

    /// <summary>A node looks once a second whether a snapshot is due.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1.1);

    public async Task<string> RunAsync(Machine machine, CancellationToken stop)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"Taken {machine.Taken:yyyy-MM-dd HH:mm} UTC at {machine.Commit}, {machine.Processor}, {machine.Cores} cores, {machine.FileSystem}.\n\n");
        text.Append("| load | MiB/s | loopback or disk alone | ratio | CPU µs a MiB | written to disk, of the values | small GET, SET: p99 ms |\n| --- | --- | --- | --- | --- | --- | --- |\n");
        IEnumerable<Load> loads =
            from nodes in (int[])[1, 3]
            from mebibytes in (int[])[1, 16]
            from writes in (bool[])[false, true]
            from isHttp in (bool[])[false, true]
            select new Load(nodes, mebibytes, writes, isHttp);
        foreach (IGrouping<int, Load> ofCluster in loads.Where(load => load.Name.Contains(options.Rows, StringComparison.Ordinal)).GroupBy(load => load.Nodes))
        {
            await using var holdfast = new HoldfastCluster(options.Program, Path.Combine(directory, $"{ofCluster.Key}"), ofCluster.Key, options.FirstPort);
            await holdfast.StartAsync(stop);
            await holdfast.SpreadEvenlyAsync(stop);
            foreach (IGrouping<int, Load> ofSize in ofCluster.GroupBy(load => load.Mebibytes))
            {
                text.Append(await FillAsync(holdfast, ofSize.First(), stop));
                foreach (Load load in ofSize)
                {
                    progress(load.Name);
                    text.Append(await MeasureAsync(holdfast, load, stop));
                }
            }
        }

        return text.ToString();
    }

    /// <summary>Does something again and again on a thread of its own, for a time; returns how many ms each took.</summary>
    private static Task<List<double>> RepeatAsync(TimeSpan time, Action<int> step, CancellationToken stop, TimeSpan pause = default) => Task.Factory.StartNew(
        () =>
        {
            var taken = new List<double>();
            for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < time; stop.WaitHandle.WaitOne(pause))
            {
                stop.ThrowIfCancellationRequested();
                long began = Stopwatch.GetTimestamp();
                step(taken.Count);
                taken.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            }

            return taken;
        },
        stop,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static double PerSecond(List<double> milliseconds) => 1000 * milliseconds.Count / milliseconds.Sum();

    /// <summary>The p99 of a client that reads small values and of one that writes them, as a cell.</summary>
    private static async Task<string> TimeSmallAsync(int port, TimeSpan time, CancellationToken stop)
    {
        using var reader = new ValueClient(port, isHttp: false, Scale.ValueBytes);
        using var writer = new ValueClient(port, isHttp: false, Scale.ValueBytes);
        var pause = TimeSpan.FromMilliseconds(2);
        List<double>[] both = await Task.WhenAll(
            RepeatAsync(time, i => reader.Get($"small{i % Keys}"), stop, pause), RepeatAsync(time, i => writer.Set($"small{i % Keys}"), stop, pause));
        return string.Join(", ", both.Select(taken => Percentile.Of([.. taken.Order()], 0.99).ToString("0.0", CultureInfo.InvariantCulture)));
    }

    /// <summary>Sets the keys, and times small requests until the snapshots that this causes are written; returns the row of the last, quiet round.</summary>
    private static async Task<string> FillAsync(HoldfastCluster holdfast, Load load, CancellationToken stop)
    {
        using var small = new ValueClient(holdfast.Ports[0], isHttp: false, Scale.ValueBytes);
        using var large = new ValueClient(holdfast.Ports[0], isHttp: false, load.Bytes);
        for (int i = 0; i < Keys; i++)
        {
            small.Set($"small{i}");
            large.Set(load.KeyOf(i));
        }

        while (true)
        {
            ProcessMeter before = ProcessMeter.Read(holdfast.ProcessIds);
            string p99 = await TimeSmallAsync(holdfast.Ports[0], QuietTime, stop);
            if (ProcessMeter.Read(holdfast.ProcessIds).Since(before).BytesWritten < 32 * MiB)
            {
                return $"| {load.Cluster}, small values alone | | | | | | {p99} |\n";
            }
        }
    }

    private async Task<string> MeasureAsync(HoldfastCluster holdfast, Load load, CancellationToken stop)
    {
        int port = holdfast.Ports[0];
        double alone = load.Mebibytes * await (load.Writes ? DiskAsync(load, stop) : LoopbackAsync(load, stop));
        ProcessMeter before = ProcessMeter.Read(holdfast.ProcessIds);
        Task<string> small = TimeSmallAsync(port, options.Time, stop);
        List<double>[] large = await LoadAsync(port, load, options.Time, stop);
        string p99 = await small;
        ProcessUse use = ProcessMeter.Read(holdfast.ProcessIds).Since(before);
        double rate = load.Mebibytes * large.Sum(PerSecond);
        double mebibytes = load.Mebibytes * large.Sum(taken => taken.Count);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {load.Name} | {rate:N0} | {alone:N0} | {rate / alone:0.00} | {use.CpuMicroseconds / mebibytes:N0} | {use.BytesWritten / mebibytes / MiB:0.0} | {p99} |\n");
    }

    private Task<List<double>[]> LoadAsync(int port, Load load, TimeSpan time, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, options.Clients).Select(async number =>
        {
            using var client = new ValueClient(port, load.IsHttp, load.Bytes);
            Action<string> ask = load.Writes ? client.Set : client.Get;
            return await RepeatAsync(time, i => ask(load.KeyOf((i + (number * Keys / options.Clients)) % Keys)), stop);
        }));

    /// <summary>Values a second that the same clients get from threads that only send replies which are ready.</summary>
    private async Task<double> LoopbackAsync(Load load, CancellationToken stop)
    {
        byte[] reply = [.. Encoding.ASCII.GetBytes($"${load.Bytes}\r\n"), .. new byte[load.Bytes], .. "\r\n"u8];
        byte[][] replies = [.. Enumerable.Range(0, Keys).Select(_ => reply.ToArray())]; // No more of them in the processor's cache than of a node's.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task[] serving = [.. Enumerable.Range(0, options.Clients).Select(number => Task.Factory.StartNew(
            () =>
            {
                using Socket socket = listener.AcceptSocket();
                socket.NoDelay = true;
                byte[] request = new byte[1024];
                for (int i = number * Keys / options.Clients; socket.Receive(request) > 0; i++)
                {
                    socket.Send(replies[i % Keys]);
                }
            },
            stop,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default))];
        List<double>[] taken = await LoadAsync(((IPEndPoint)listener.LocalEndpoint).Port, load with { IsHttp = false }, ProbeTime, stop);
        await Task.WhenAll(serving);
        return taken.Sum(PerSecond);
    }

    /// <summary>Values a second that a thread for each node writes and syncs, all at once, each in a file that has its blocks already.</summary>
    private async Task<double> DiskAsync(Load load, CancellationToken stop)
    {
        int places = 32 / load.Mebibytes;
        byte[] value = new byte[load.Bytes];
        Random.Shared.NextBytes(value);
        SafeFileHandle[] files = [.. Enumerable.Range(0, load.Nodes).Select(
            node => File.OpenHandle(Path.Combine(directory, $"probe-{node}"), FileMode.OpenOrCreate, FileAccess.Write))];
        try
        {
            foreach (SafeFileHandle file in files.Where(file => RandomAccess.GetLength(file) == 0))
            {
                await RandomAccess.WriteAsync(file, [.. Enumerable.Repeat<ReadOnlyMemory<byte>>(value, places)], 0, stop);
                RandomAccess.FlushToDisk(file);
            }

            return (await Task.WhenAll(files.Select(file => RepeatAsync(ProbeTime, i => DiskProbe.WriteAndSync(file, value, i % places * load.Bytes), stop)))).Average(PerSecond);
        }
        finally
        {
            Array.ForEach(files, file => file.Dispose());
        }
    }

    private sealed record Load(int Nodes, int Mebibytes, bool Writes, bool IsHttp)
    {
        public int Bytes => Mebibytes * MiB;

        public string Cluster => Nodes == 1 ? "1 node" : $"{Nodes} nodes";

        public string Name => $"{Cluster}, {Mebibytes} MiB, {(Writes ? "write" : "read")}, {(IsHttp ? "HTTP" : "RESP")}";

        public string KeyOf(int number) => $"large{Mebibytes}:{number}";
    }
}
