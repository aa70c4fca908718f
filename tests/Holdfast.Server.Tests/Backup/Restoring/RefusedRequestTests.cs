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

    [Fact]
    public async Task A_numbered_write_whose_outcome_is_unknown_is_not_repeated_after_its_slot_has_moved()
    {
        var faults = new Queue<FaultCode>([FaultCode.Timeout, FaultCode.Moved]);
        _target.Refusal = _ => faults.TryDequeue(out FaultCode fault) ? fault : FaultCode.None;
        var session = new WriteSession(new ClusterCalls(_target, _clock), _clock);

        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(
            () => session.WriteAsync(new Request { Operation = Operation.Put, Key = "key"u8, Value = "value"u8 }, default));

        Assert.Equal((FaultCode.Timeout, Outcome.Unknown), (refused.Fault.Code, refused.Fault.Outcome));
        Assert.Empty(_target.All());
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
