namespace Holdfast.Net.Loop;

/// <summary>Work by the time at which it is due; work of one time runs in the order it was scheduled.</summary>
internal sealed class TimerQueue
{
    private const int MinCanceledToCompact = 256;

    private PriorityQueue<ILoopWork, (long AtMicros, long Order)> _queue = new();
    private long _scheduled;
    private int _canceled;

    /// <summary>When the next work is due; <see cref="long.MaxValue"/> when there is none.</summary>
    internal long NextMicros => _queue.TryPeek(out _, out var due) ? due.AtMicros : long.MaxValue;

    /// <summary>The number of entries, including canceled ones that are not removed yet.</summary>
    internal int Count => _queue.Count;

    internal void Add(long atMicros, ILoopWork work) => _queue.Enqueue(work, (atMicros, _scheduled++));

    internal Timer AddCancelable(long atMicros, ILoopWork work)
    {
        var timer = new Timer(this, work);
        Add(atMicros, timer);
        return timer;
    }

    internal void RunDue(long nowMicros)
    {
        while (_queue.TryPeek(out _, out var due) && due.AtMicros <= nowMicros)
        {
            _queue.Dequeue().Execute();
        }
    }

    // Removing a single entry takes a search of the whole queue.
    private void CountCanceled()
    {
        if (++_canceled >= MinCanceledToCompact && _canceled > _queue.Count / 2)
        {
            _queue = new(_queue.UnorderedItems.Where(static entry => entry.Element is not Timer { IsPending: false }));
            _canceled = 0;
        }
    }

    /// <summary>Scheduled work that can be canceled, which releases its memory immediately.</summary>
    internal sealed class Timer(TimerQueue queue, ILoopWork work) : ILoopWork
    {
        private ILoopWork? _work = work;

        public bool IsPending => _work is not null;

        public void Cancel()
        {
            if (IsPending)
            {
                _work = null;
                queue.CountCanceled();
            }
        }

        void ILoopWork.Execute()
        {
            (ILoopWork? due, _work) = (_work, null);
            queue._canceled -= due is null ? 1 : 0;
            due?.Execute();
        }
    }
}
