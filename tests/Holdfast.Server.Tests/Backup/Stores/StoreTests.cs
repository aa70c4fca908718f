using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Stores;

/// <summary>A folder and an S3-compatible store behave alike.</summary>
public sealed class StoreTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("holdfast-backups-").FullName;
    private S3Server _server = null!;

    public async Task InitializeAsync()
    {
        _server = await S3Server.StartAsync();

        // With all of these nothing is looked for elsewhere, such as at the address where a cloud's machines find their roles.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "reader");
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", "secret");
        Environment.SetEnvironmentVariable("AWS_REGION", "us-east-1");
        Environment.SetEnvironmentVariable("AWS_ENDPOINT_URL_S3", _server.Address);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_was_written_is_read_listed_in_order_and_deleted(bool isFolder)
    {
        IBackupStore store = BackupStores.Open(isFolder ? _folder : "s3://bucket/some/folder");
        byte[] content = [.. Enumerable.Range(0, 100_000).Select(static i => (byte)i)];
        string[] names = ["c/data/2/0001.gz", "c/data/10/0001.gz", "c/data/10/0002.gz", "c/manifests/1.pairs", "d/manifests/1.pairs"];
        foreach (string name in names)
        {
            await store.WriteAsync(name, content, default);
        }

        Assert.Equal(content, await store.ReadAsync(names[0], default));
        Assert.Null(await store.ReadAsync("c/data/3/0001.gz", default));
        Assert.Equal(names.Order(StringComparer.Ordinal), await ListAsync(store, "", ""));
        Assert.Equal(["c/data/10/0002.gz", "c/data/2/0001.gz"], await ListAsync(store, "c/data/", "c/data/10/0001.gz"));
        Assert.Empty(await ListAsync(store, "e/", ""));
        await store.DeleteAsync(names[0], default);
        await store.DeleteAsync(names[0], default);
        Assert.Equal(["c/data/10/0001.gz", "c/data/10/0002.gz"], await ListAsync(store, "c/data/", ""));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_place_that_can_not_be_used_is_named(bool isFolder)
    {
        string place = isFolder ? Path.Combine(_folder, "file") : "s3://bucket";
        await File.WriteAllTextAsync(Path.Combine(_folder, "file"), "a file, and no folder");
        _server.Refuses = true;
        BackupStoreException failure = await Assert.ThrowsAsync<BackupStoreException>(() => BackupStores.Open(place).WriteAsync("a/b", new byte[1], default));
        Assert.Contains(place, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s3://")]
    [InlineData("ftp://host/x")]
    [InlineData("backups")]
    public void What_is_no_place_is_refused(string place) => Assert.Throws<BackupStoreException>(() => BackupStores.Open(place));

    [Fact]
    public async Task A_new_folder_is_for_its_owner_alone()
    {
        await BackupStores.Open(Path.Combine(_folder, "new")).WriteAsync("a/b", new byte[1], default);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Path.Combine(_folder, "new")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
        Assert.True(OperatingSystem.IsWindows()
            || File.GetUnixFileMode(Path.Combine(_folder, "new/a/b")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_request_without_a_reply_is_retried_and_then_reported()
    {
        var store = new S3Store("bucket", "", new StoreTimeouts(TimeSpan.FromSeconds(3)));
        await BackupStores.Open("s3://bucket").WriteAsync("warm/up", new byte[1], default);
        _server.Hangs = 1;
        await store.WriteAsync("a/b", new byte[1], default);
        Assert.NotNull(await store.ReadAsync("a/b", default));

        _server.Hangs = int.MaxValue;
        var impatient = new S3Store("bucket", "", new StoreTimeouts(TimeSpan.FromMilliseconds(100)));
        BackupStoreException failure = await Assert.ThrowsAsync<BackupStoreException>(() => impatient.ReadAsync("a/b", default));
        Assert.Contains("timed out", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_download_or_listing_that_breaks_off_is_repeated()
    {
        IBackupStore store = BackupStores.Open("s3://bucket");
        await store.WriteAsync("a/b", "content"u8.ToArray(), default);
        _server.Breaks = 2;
        Assert.Equal("content"u8.ToArray(), await store.ReadAsync("a/b", default));
        _server.Breaks = 1;
        Assert.Equal(["a/b"], await ListAsync(store, "", ""));
    }

    [Fact]
    public async Task A_store_that_refuses_the_bucket_in_the_path_gets_it_in_the_host_name()
    {
        Environment.SetEnvironmentVariable("AWS_ENDPOINT_URL_S3", $"http://localhost:{new Uri(_server.Address).Port}");
        _server.RefusesPaths = true;
        var store = new S3Store("bucket", "folder", StoreTimeouts.Default, new LoopbackConnections());
        await store.WriteAsync("a/b", "content"u8.ToArray(), default);
        Assert.Equal("content"u8.ToArray(), await store.ReadAsync("a/b", default));
        Assert.Equal(["a/b"], await ListAsync(store, "", ""));
    }

    [Fact]
    public async Task A_request_that_blocks_its_thread_is_abandoned()
    {
        using var release = new ManualResetEventSlim();
        var timeouts = new StoreTimeouts(TimeSpan.FromMilliseconds(50));
        await Assert.ThrowsAsync<TimeoutException>(
            () => timeouts.RunAsync(_ => Task.FromResult(release.Wait(Timeout.Infinite)), default));
        release.Set();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Files_of_other_programs_hide_no_backups(bool isFolder)
    {
        using var cluster = new StoredCluster(2);
        string id = cluster.View.Id!;
        cluster.Put("a", "1");
        IBackupStore store = BackupStores.Open(isFolder ? _folder : "s3://bucket");
        await using var work = new BackupWork(cluster, store, TimeProvider.System);
        await work.CopyAsync(progress: null, default);
        string[] files =
        [
            "0", "lost+found/#12", "notes/a/b", $"{id}/.DS_Store", $"{id}/README", $"{id}/changes_$folder$",
            $"{id}/pairs/{work.CopyId}.tmp",
            $"{id}/pairs/99990101T000000.000Z-0000_$folder$",
        ];
        foreach (string name in files)
        {
            await store.WriteAsync(name, new byte[1], default);
        }

        Array.ForEach([$"{id}/", $"{id}/changes/", $"{id}/pairs/", $"{id}/pairs/99990101T000000.000Z-0000/"], _server.Add);
        BackupList list = Assert.Single(await BackupList.ReadAsync(store, default));
        Assert.Equal((id, work.CopyId), (list.Cluster, Assert.Single(list.Copies).Id));
        Assert.Equal(1, (await BackupService.VerifyAsync(store, new RestoreOptions(), new Progress<BackupProgress>(), default)).Keys);
    }

    private static async Task<IReadOnlyList<string>> ListAsync(IBackupStore store, string folder, string after)
    {
        var names = new List<string>();
        await foreach (string name in store.ListAsync(folder, after, default))
        {
            names.Add(name);
        }

        return names;
    }

    /// <summary>Connects to this machine without resolving the host name.</summary>
    private sealed class LoopbackConnections : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = static async (context, cancellation) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
    }
}
