using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>
/// Refusals, summed up: those of one user from one address for one reason are one event, told at once and then less and less often with how many there are by now. So whoever
/// is refused all night, or tries all names, can't fill the cluster's events. Not thread-safe.
/// </summary>
internal sealed class RefusalSums
{
    /// <summary>Of so many different ones each is an event. The others are one together.</summary>
    private const int MostRuns = 16;

    private const long QuietMs = 600_000;
    private const long MostMs = 3_600_000;
    private const long PauseMs = 10_000;

    private readonly Dictionary<(string Event, string User, string? From, string Outcome), Run> _runs = [];

    /// <summary>Takes a refusal.</summary>
    public void Add(AccessEvent refused, long nowMs)
    {
        var key = (refused.Event, refused.User, AccessStory.AddressOf(refused), refused.Outcome);
        if (!_runs.TryGetValue(key, out Run? run))
        {
            bool isOne = _runs.Count < MostRuns;
            key = isOne ? key : default;
            if (!_runs.TryGetValue(key, out run))
            {
                _runs[key] = run = new Run(isOne ? refused : null, nowMs);
            }
        }

        run.Count++;
        run.LastMs = nowMs;
    }

    /// <summary>Adds what there is to tell by now.</summary>
    public void Tell(List<SeenEvent> news, long nowMs)
    {
        foreach (((string, string, string?, string) key, Run run) in _runs)
        {
            bool isOver = nowMs - run.LastMs >= QuietMs || nowMs - run.FirstMs >= MostMs;
            if (run.Count > run.Told && (isOver || nowMs >= run.TellMs))
            {
                news.Add(run.Tell(nowMs));
            }

            if (isOver)
            {
                _runs.Remove(key);
            }
        }
    }

    private sealed class Run(AccessEvent? first, long nowMs)
    {
        private SeenEvent? _event;
        private long _pauseMs = PauseMs;

        public long FirstMs => nowMs;

        public long LastMs { get; set; }

        public long Count { get; set; }

        public long Told { get; private set; }

        public long TellMs { get; private set; }

        public SeenEvent Tell(long toldMs)
        {
            _event ??= new SeenEvent(EventKind.Access, EventLevel.Warn)
            {
                What = "",
                Code = first is { Event: "login" } ? "login-refused" : "request-refused",
                User = first is null or { User: "?" } ? null : SafeText.Escape(first.User),
                From = first is null ? null : AccessStory.AddressOf(first),
                AgoMs = toldMs - nowMs,
            };
            (_event.What, _event.Key) = first is { Event: not "login" } ? DescribeRequest(first) : (Describe(), default);
            _event.Count = Told = Count;
            TellMs = toldMs + _pauseMs;
            _pauseMs *= 2;
            return _event;
        }

        private string Describe()
        {
            if (first is null)
            {
                return $"{Plural.Grouped(Count, "more request")} from other users and addresses {(Count == 1 ? "was" : "were")} refused";
            }

            string user = first.User == "?" ? "" : $" as {Deed.Quote(first.User)}";
            string why = first.Outcome == "refused" ? "" : $": {first.Outcome}";
            return Count == 1 ? $"A login{user} was refused{why}" : $"Logins{user} were refused {Plural.Grouped(Count, "time")}{why}";
        }

        private (string What, KeyMention Key) DescribeRequest(AccessEvent refused)
        {
            string start = $"User {Deed.Quote(refused.User)} was refused {(Count == 1 ? "" : $"{Plural.Grouped(Count, "time")}, first ")}";
            string name = Deed.Quote(refused.What);
            return ($"{start}{name}: {refused.Outcome}", refused.IsAboutKey ? new KeyMention(start.Length, name.Length) : default);
        }
    }
}
