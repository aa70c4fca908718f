using System.Runtime.ExceptionServices;

namespace Holdfast.Primitives;

/// <summary>
/// Steps that are dealt out to shares, which have nothing in common that they write. One worker takes the steps of a share, in the order in which they
/// were added. So the outcome, a failure included, is the same as if one thread had taken all steps in that order.
/// </summary>
/// <param name="workers">The threads; null is the caller's alone.</param>
/// <param name="take">Takes one step.</param>
public sealed class SharedSteps<T>(IWorkers? workers, Action<T> take)
{
    private readonly List<Share> _shares = [];
    private int _added;

    /// <summary>Adds a step to a share. Shares are numbered from zero.</summary>
    public void Add(int share, T step)
    {
        while (_shares.Count <= share)
        {
            _shares.Add(new Share(take));
        }

        _shares[share].Steps.Add((_added++, step));
    }

    /// <summary>Takes the steps added since the last call. Throws what the earliest step that failed threw; later steps of other shares may have been taken.</summary>
    public void Run()
    {
        List<Share> busy = _shares.FindAll(share => share.Steps.Count > 0);
        _added = 0;
        if (workers is not null && busy.Count > 1)
        {
            workers.Run(busy.Count, job => busy[job].Run());
        }
        else
        {
            busy.ForEach(share => share.Run());
        }

        busy.Where(share => share.Failure is not null).MinBy(share => share.FailedAt)?.Failure!.Throw();
    }

    private sealed class Share(Action<T> take)
    {
        public List<(int Number, T Step)> Steps { get; } = [];

        public ExceptionDispatchInfo? Failure { get; private set; }

        public int FailedAt { get; private set; }

        public void Run()
        {
            Failure = null;
            foreach ((int number, T step) in Steps)
            {
                try
                {
                    take(step);
                }
                catch (Exception failure)
                {
                    (Failure, FailedAt) = (ExceptionDispatchInfo.Capture(failure), number);
                    break;
                }
            }

            Steps.Clear();
        }
    }
}
