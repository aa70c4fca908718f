namespace Holdfast.Api;

/// <summary>Runs work that would stall an event loop, such as a slow password hash, one job at a time. Thread-safe.</summary>
public interface ISlowWorker
{
    /// <summary>Queues a job. Returns false, and calls neither action, if too many jobs are waiting.</summary>
    /// <param name="key">If a job with an equal key is unfinished, this call waits for that job instead of adding one.</param>
    /// <param name="work">The job.</param>
    /// <param name="done">Called on the worker's thread when the job has ended, also if it threw.</param>
    bool TryRun(object key, Action work, Action done);
}
