using Holdfast.Api;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>Keeps slow jobs until the test runs them.</summary>
public sealed class FakeWorker : ISlowWorker
{
    private readonly Queue<Action> _jobs = new();

    public bool IsFull { get; set; }

    public bool TryRun(object key, Action work, Action done)
    {
        if (!IsFull)
        {
            _jobs.Enqueue(work + done);
        }

        return !IsFull;
    }

    /// <summary>Runs the waiting jobs, and returns how many there were.</summary>
    public int RunAll()
    {
        int count = 0;
        for (; _jobs.TryDequeue(out Action? job); count++)
        {
            job();
        }

        return count;
    }
}
