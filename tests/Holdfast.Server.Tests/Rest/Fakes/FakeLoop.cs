using System.Collections.Concurrent;
using Holdfast.Primitives;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>A thread on which every call begins, as if its connection had just been woken by an event loop.</summary>
public sealed class FakeLoop : ICallLoop, IDisposable
{
    private readonly BlockingCollection<Action> _work = [];
    private readonly ConcurrentQueue<string> _steps = new();
    private readonly Thread _thread;

    public FakeLoop()
    {
        _thread = new Thread(() =>
        {
            foreach (Action work in _work.GetConsumingEnumerable())
            {
                work();
            }
        });
        _thread.Start();
    }

    /// <summary>What calls asked of it, and where they ended.</summary>
    public string Steps => string.Join(", ", _steps);

    public bool IsCurrent => Thread.CurrentThread == _thread;

    public bool TryStay(bool isBrief) => isBrief;

    public void ExpectBriefCall() => _steps.Enqueue(IsCurrent ? "ends on the loop" : "ends in the pool");

    public void RunBeforeEngine(Action work) => Add("submits", work);

    public void RunAfterOutput(Action work) => Add("goes on", work);

    public Task RunAsync(HttpContext http, RequestDelegate next)
    {
        http.Features.Set<ICallLoop>(this);
        var begun = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        _work.Add(() => begun.SetResult(next(http)));
        return begun.Task.Unwrap();
    }

    public void Dispose()
    {
        _work.CompleteAdding();
        _thread.Join();
        _work.Dispose();
    }

    private void Add(string step, Action work)
    {
        _steps.Enqueue(step);
        _work.Add(work);
    }
}
