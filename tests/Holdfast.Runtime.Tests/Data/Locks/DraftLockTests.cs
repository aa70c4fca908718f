using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Locks;

/// <summary>Sends lock requests to a leader as the drafts of other nodes do.</summary>
public sealed class DraftLockTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 1);
    private readonly RecordingSink _sink = new();
    private readonly IRequestSession _drafts;
    private ulong _lastId;

    public DraftLockTests()
    {
        _drafts = _cluster[0].Engine.OpenForCluster(_sink);
        _cluster.Steps(1_100);
    }

    private ulong NowMs => (ulong)(TestNode.WallClockOrigin + _cluster.NowMs);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Drafts_get_a_key_oldest_first_whatever_the_order_of_their_requests()
    {
        Assert.True(IsGranted(holder: 1, "key"));
        Assert.False(IsGranted(holder: 3, "key"));
        Assert.False(IsGranted(holder: 2, "key"));

        Release(holder: 1);

        Assert.False(IsGranted(holder: 3, "key"));
        Assert.True(IsGranted(holder: 2, "key"));
    }

    [Fact]
    public void A_lock_delays_the_writes_of_its_key_but_no_read_and_no_other_key()
    {
        Assert.True(IsGranted(holder: 1, "key"));

        ulong write = Send(Fakes.Requests.Put(++_lastId, "key", "value"));
        AwaitReply(Send(Fakes.Requests.Put(++_lastId, "other", "value")));
        AwaitReply(Send(Fakes.Requests.Get(++_lastId, "key")));

        Assert.Null(_sink.Find(write));
        Release(holder: 1);
        AwaitReply(write);
    }

    [Fact]
    public void A_lock_on_prefixes_delays_only_the_writes_under_them()
    {
        Assert.True(IsGranted(holder: 1, Prefixes(holder: 1, "a:", "c:")));

        ulong write = Send(Fakes.Requests.Put(++_lastId, "c:1", "value"));
        AwaitReply(Send(Fakes.Requests.Put(++_lastId, "b:1", "value")));
        AwaitReply(Send(Fakes.Requests.Encode(new Request { Id = ++_lastId, Operation = Operation.Clear, Key = "a;"u8, Value = "c:"u8 })));
        AwaitReply(Send(Fakes.Requests.Get(++_lastId, "c:1")));

        Assert.Null(_sink.Find(write));
        Release(holder: 1);
        AwaitReply(write);
    }

    [Fact]
    public void Drafts_wait_for_each_other_only_if_their_prefixes_and_keys_overlap()
    {
        Assert.True(IsGranted(holder: 1, Prefixes(holder: 1, "a:1")));
        Assert.True(IsGranted(holder: 2, "b:1"));

        Assert.False(IsGranted(holder: 3, "a:12"));
        Assert.False(IsGranted(holder: 4, Prefixes(holder: 4, "a:13")));
        Assert.False(IsGranted(holder: 5, Prefixes(holder: 5, "b:")));
        Assert.True(IsGranted(holder: 6, Prefixes(holder: 6, "a:2")));

        Release(holder: 1);

        Assert.True(IsGranted(holder: 4, Prefixes(holder: 4, "a:13")));
    }

    [Fact]
    public void A_lock_on_the_whole_partition_delays_no_write_while_it_is_queued_behind_a_search()
    {
        ArrayBufferWriter<byte> whole = Header(holder: 2, stopsTime: false);
        whole.Write(LockRequest.WholePartition);
        Assert.True(IsGranted(holder: 1, Prefixes(holder: 1, "a:")));
        Assert.False(IsGranted(holder: 2, whole));

        AwaitReply(Send(Fakes.Requests.Put(++_lastId, "b:1", "value")));

        Assert.False(IsGranted(holder: 2, whole));
        Release(holder: 1);
        Assert.True(IsGranted(holder: 2, whole));
        ulong write = Send(Fakes.Requests.Put(++_lastId, "b:1", "value"));
        _cluster.Steps(50);
        Assert.Null(_sink.Find(write));
    }

    [Fact]
    public void A_request_with_too_long_prefixes_locks_the_whole_partition()
    {
        Assert.True(IsGranted(holder: 1, Prefixes(holder: 1, new string('a', 40_000), new string('b', 40_000))));

        Assert.False(IsGranted(holder: 2, "other"));
    }

    [Fact]
    public void A_write_that_has_waited_goes_before_a_younger_draft()
    {
        Assert.True(IsGranted(holder: 1, "key"));
        ulong write = Send(Fakes.Requests.Put(++_lastId, "key", "value"));
        _cluster.Steps(5);
        ulong younger = NowMs;
        Assert.False(IsGranted(younger, "key"));

        Release(holder: 1);

        Assert.True(IsGranted(younger, "key"));
        AwaitReply(write);
    }

    [Fact]
    public void A_lock_that_is_not_renewed_ends_before_its_waiters_time_out()
    {
        Assert.True(IsGranted(holder: 1, "key"));

        AwaitReply(Send(Fakes.Requests.Put(++_lastId, "key", "value")));

        Assert.False(_cluster[0].Engine.HasDraftLocks);
    }

    [Fact]
    public void A_request_with_too_many_keys_locks_the_whole_partition()
    {
        ArrayBufferWriter<byte> value = Header(holder: 1, stopsTime: false);
        while (value.WrittenCount <= LockRequest.MaxBytes)
        {
            value.Write<byte>([1, 0, 0, 0, (byte)'k']);
        }

        Assert.True(IsGranted(holder: 1, value));

        Assert.False(IsGranted(holder: 2, "other"));
    }

    [Fact]
    public void While_the_time_is_stopped_only_the_holder_reads_and_no_key_expires()
    {
        var put = new Request { Id = ++_lastId, Operation = Operation.Put, Key = "key"u8, Value = "1"u8, Expiry = Expiry.After(100) };
        AwaitReply(Send(Fakes.Requests.Encode(put)));
        ArrayBufferWriter<byte> value = Header(holder: 1, stopsTime: true);
        value.Write(LockRequest.WholePartition);
        Assert.True(IsGranted(holder: 1, value));
        ulong stoppedMs = NowMs;
        _cluster.Steps(500);

        ulong client = Send(Fakes.Requests.Get(++_lastId, "key"));
        _drafts.Submit(Fakes.Requests.Encode(new Request { Id = ++_lastId, Operation = Operation.Get, Key = "key"u8, TimeMs = stoppedMs }));
        AwaitReply(_lastId);

        Assert.Equal("1", _sink.Find(_lastId)!.Payload);
        Assert.Null(_sink.Find(client));
        Release(holder: 1);
        AwaitReply(client);
        Assert.Equal("", _sink.Find(client)!.Payload);
    }

    [Fact]
    public void A_commit_whose_time_is_ahead_of_the_leader_waits_for_that_time()
    {
        ulong timeMs = NowMs + 300;
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Put, Key = "key"u8, Value = "1"u8 });

        _drafts.Submit(Fakes.Requests.Encode(batch.ToRequest("key"u8) with { Id = ++_lastId, TimeMs = timeMs }));
        AwaitReply(_lastId);

        Assert.InRange(NowMs, timeMs, ulong.MaxValue);
    }

    // The holder's number is also its age.
    private static ArrayBufferWriter<byte> Header(ulong holder, bool stopsTime)
    {
        var value = new ArrayBufferWriter<byte>();
        LockRequest.WriteHeader(new TransactionAge(holder, 0), stopsTime, value);
        return value;
    }

    private static ArrayBufferWriter<byte> Prefixes(ulong holder, params string[] prefixes)
    {
        var value = new ArrayBufferWriter<byte>();
        LockRequest.WriteHeader(new TransactionAge(holder, 0), stopsTime: false, value, Array.ConvertAll(prefixes, Encoding.UTF8.GetBytes));
        return value;
    }

    private bool IsGranted(ulong holder, string key)
    {
        ArrayBufferWriter<byte> value = Header(holder, stopsTime: false);
        Assert.True(LockRequest.TryWriteKey(Encoding.UTF8.GetBytes(key), value));
        return IsGranted(holder, value);
    }

    private bool IsGranted(ulong holder, ArrayBufferWriter<byte> value)
    {
        var request = new Request { Id = ++_lastId, Operation = Operation.LockKeys, Argument = (long)holder, Value = value.WrittenSpan };
        _drafts.Submit(Fakes.Requests.Encode(request));
        AwaitReply(_lastId);
        return _sink.Find(_lastId)!.Number == LockRequest.Granted;
    }

    private void Release(ulong holder) => Assert.True(IsGranted(holder, new ArrayBufferWriter<byte>()));

    private ulong Send(byte[] request)
    {
        _cluster[0].Engine.Open(_sink).Submit(request);
        return _lastId;
    }

    private void AwaitReply(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        Assert.True(_sink.Find(id)!.IsDone, _sink.Find(id)!.Payload);
    }
}
