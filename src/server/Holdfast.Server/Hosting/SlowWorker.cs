using Holdfast.Api;

namespace Holdfast.Server.Hosting;

/// <summary>Runs slow jobs on one thread, which exists only while there are jobs. A flood of logins can so use at most one core.</summary>
internal sealed class SlowWorker(Incidents incidents) : ISlowWorker
{
    private const int MaxJobs = 64;

    private readonly Lock _lock = new();
    private readonly Queue<(object Key, Action Work)> _jobs = new();
    private readonly Dictionary<object, List<Action>> _waiters = [];

    /// <inheritdoc/>
    public bool TryRun(object key, Action work, Action done)
    {
        lock (_lock)
        {
            if (_waiters.TryGetValue(key, out List<Action>? waiters))
            {
                waiters.Add(done);
                return true;
            }

            if (_jobs.Count == MaxJobs)
            {
                return false;
            }

            _waiters[key] = [done];
            _jobs.Enqueue((key, work));
            if (_jobs.Count == 1)
            {
                new Thread(() => Run((key, work))) { IsBackground = true, Name = "slow work" }.Start();
            }

            return true;
        }
    }

    // A job stays in the queue while it runs, so the queue is empty exactly when no thread will take another job.
    private void Run((object Key, Action Work) job)
    {
        for (bool hasJob = true; hasJob;)
        {
            try
            {
                job.Work();
            }
            catch (Exception failure) when (incidents.CanContain(failure))
            {
                incidents.InternalError("background work", failure);
            }

            List<Action>? waiters;
            lock (_lock)
            {
                _waiters.Remove(_jobs.Dequeue().Key, out waiters);
                hasJob = _jobs.TryPeek(out job);
            }

            waiters?.ForEach(static done => done());
        }
    }
}
