using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

public sealed class RefusedRequestTests : IDisposable
{
    private readonly StoredCluster _cluster = new(1);
    private readonly StoredCluster _target = new(1, "another");
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose()
    {
        _cluster.Dispose();
        _target.Dispose();
    }

    [Fact]
    public async Task A_restore_retries_a_write_while_memory_is_briefly_full()
    {
        await BackUpAsync();
        int writes = 0;
        _target.Refusal = operation => operation == Operation.Batch && ++writes == 1 ? FaultCode.MemoryFull : FaultCode.None;

        await RestoreAsync();

        Assert.Equal(2, writes);
        Assert.Equal(["key=value"], _target.All());
    }

    [Fact]
    public async Task A_restore_that_does_not_fit_reports_that_it_is_incomplete()
    {
        await BackUpAsync();
        _target.Refusal = operation => operation == Operation.Batch ? FaultCode.MemoryFull : FaultCode.None;

        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(RestoreAsync);

        Assert.Equal((FaultCode.MemoryFull, Outcome.Unknown), (refused.Fault.Code, refused.Fault.Outcome));
        Assert.StartsWith("the restore is incomplete", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "a")]
    [InlineData(false, "b")]
    [InlineData(true, "a")]
    [InlineData(true, "b")]
    public async Task A_write_in_doubt_is_applied_once_though_its_slot_moves_and_returns(bool arrivesBeforeFence, string key)
    {
        // "b" is in the first partition, and "a" in the second, which becomes idle.
        using var target = new StoredCluster(2);
        int requests = 0;
        Task late = Task.CompletedTask;
        target.Refusal = _ =>
        {
            int request = ++requests;
            if (request == 3)
            {
                late = arrivesBeforeFence ? target.AskAsync(target.TimedOut, default) : late;
                target.Resize(1);
            }

            return request switch { 1 => FaultCode.Timeout, 2 => FaultCode.Moved, _ => FaultCode.None };
        };
        var session = new WriteSession(new ClusterCalls(target, _clock), _clock);

        byte[] answer = await session.WriteAsync(
            new Request { Operation = Operation.Increment, Key = Encoding.UTF8.GetBytes(key), Argument = 1 }, default);
        await late;
        target.Resize(2);
        await target.AskAsync(target.TimedOut, default);

        Assert.Equal(1, ClusterCalls.ReplyOf(answer).Number);
        Assert.Equal([$"{key}=1"], target.All());
    }

    [Fact]
    public async Task A_backup_explains_how_to_find_a_value_that_is_too_large()
    {
        _cluster.Refusal = operation => operation == Operation.List ? FaultCode.ValueTooLarge : FaultCode.None;

        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(BackUpAsync);

        Assert.Contains("holdfast memory --all", refused.Message, StringComparison.Ordinal);
    }

    private async Task BackUpAsync()
    {
        _cluster.Put("key", "value");
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
    }

    private Task<RestoreResult> RestoreAsync() =>
        new Restorer(_target, _store, _clock, new Progress<BackupProgress>()).RunAsync(new RestoreOptions(), default);
}
