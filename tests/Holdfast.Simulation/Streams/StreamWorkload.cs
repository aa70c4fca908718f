using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// What a client does with streams: it adds, trims, follows, and consumes in groups. It acknowledges most of what it gets, and claims what others have left. When a read finds
/// nothing it may wait, as a front end does for BLOCK, and reads again when it is woken.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="repetitions">By what nodes know writes again.</param>
/// <param name="random">What is drawn from.</param>
internal sealed class StreamWorkload(int client, IReadOnlyList<Repetition> repetitions, SeededRandom random) : IWorkload
{
    private readonly HashSet<(string Key, string Group)> _groups = [];
    private readonly Dictionary<string, StreamId> _followed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StreamId> _highest = new(StringComparer.Ordinal);
    private readonly Queue<(string Key, string Group, StreamId Id)> _toAcknowledge = [];
    private (StreamCall Read, ElementWait Wait)? _blocked;
    private bool _isWoken;
    private bool _leaves;
    private int _tags;

    public ClientOperation? Next(long moment, long now)
    {
        var asked = new ClientOperation { Invoked = moment, InvokedAt = now, Client = client, Key = "", Operation = default };
        ClientOperation operation = _blocked is var (read, wait) ? GoOn(asked, read, wait)
            : _toAcknowledge.TryDequeue(out (string Key, string Group, StreamId Id) got) ? StreamAsks.Acknowledge(asked, got.Key, got.Group, got.Id)
            : Draw(asked, random.Pick(StreamAsks.Keys), random.Pick(StreamAsks.Groups));
        return operation.IsWrite ? random.Chance(0.5) ? operation with { Repetition = random.Pick(repetitions) } : operation
            : operation.Operation == Operation.Query && random.Chance(0.5) ? operation with { MaxStalenessMs = 0 }
            : operation;
    }

    public void Saw(ClientOperation finished)
    {
        if (finished.Operation == Operation.Await)
        {
            // Some that are woken never come for their entries.
            _isWoken = finished.Found;
            _blocked = finished.Argument == 0 || (_isWoken && random.Chance(0.1)) ? null : _blocked!.Value with { Wait = _blocked.Value.Wait with { HasWaited = true } };
            _leaves = !_isWoken && random.Chance(0.5);
            return;
        }

        foreach (StreamCall call in StreamCall.Of(finished))
        {
            Learn(call);
        }
    }

    private ClientOperation Draw(ClientOperation asked, string key, string group)
    {
        if (StreamAsks.Keys.FirstOrDefault(any => !_groups.Contains((any, group))) is { } without)
        {
            return StreamAsks.Create(asked, without, group);
        }

        StreamId highest = _highest.GetValueOrDefault(StreamAsks.Trimmed);
        return random.Next(100) switch
        {
            < 30 => StreamAsks.Add(asked, key, Tag()),

            // Ahead of all clocks, which the IDs that follow must not go back to.
            < 32 => StreamAsks.Add(asked, key, Tag(), $"{_highest.GetValueOrDefault(key).Ms + (ulong)random.Next(1, 3_000)}-*"),
            < 37 => StreamAsks.Together(asked, [.. StreamAsks.Keys.Append(key).Select(each => StreamAsks.Add(asked, each, Tag()))]),
            < 42 => StreamAsks.Trim(asked, StreamAsks.Trimmed, random.Chance(0.5) ? highest.Next!.Value : _followed.GetValueOrDefault(StreamAsks.Trimmed)),
            < 56 => StreamAsks.Read(asked, key, _followed.GetValueOrDefault(key), random.Next(1, 30)),
            < 85 => StreamAsks.Consume(asked, [key], group, random.Next(1, 5)),
            < 89 => StreamAsks.Together(asked, StreamAsks.Consume(asked, StreamAsks.Keys, group, random.Next(1, 5))),
            < 93 => StreamAsks.Consume(asked, [key], group, random.Next(1, 5), after: "0"),
            _ => StreamAsks.Claim(asked, key, group, random.Chance(0.3) ? 0 : random.Next(1_000), random.Next(1, 5)),
        };
    }

    private ClientOperation GoOn(ClientOperation asked, StreamCall read, in ElementWait wait) => _isWoken
        ? asked with { Key = read.Key, Operation = read.Whole.Operation, Call = read.Whole.Call }
        : StreamAsks.Await(asked, read.Key, _leaves ? 0 : random.Spread(50, 4), wait);

    private void Learn(StreamCall call)
    {
        // A group that another has made is refused.
        if (call.Function == Function.XGroupCreate && (call.IsDone || call.Whole.Fault == FaultCode.InvalidArgument))
        {
            _groups.Add((call.Key, call.Group!));
        }

        foreach (StreamEntry entry in call.Entries)
        {
            _highest[call.Key] = entry.Id > _highest.GetValueOrDefault(call.Key) ? entry.Id : _highest[call.Key];
            if (call.Function == Function.XRead)
            {
                _followed[call.Key] = entry.Id;
            }
            else if (call.Group is { } group && random.Chance(0.7))
            {
                _toAcknowledge.Enqueue((call.Key, group, entry.Id));
            }
        }

        bool isInVain = call is { IsDone: true, Entries.Count: 0, Whole.IsOfOneKey: true } && (call.AsksForNew || call.Function == Function.XRead);
        if (_blocked is not null)
        {
            // Some go without giving up their places.
            (_isWoken, _leaves) = (false, !isInVain);
            _blocked = _leaves && random.Chance(0.2) ? null : _blocked;
        }
        else if (isInVain && random.Chance(0.6))
        {
            (_isWoken, _leaves) = (false, false);
            _blocked = (call, StreamAsks.WaitOf(call.Whole, call.Group, _followed.GetValueOrDefault(call.Key), random.Next(1, 5)));
        }
    }

    // A few are long, so that a stream becomes a tree.
    private string Tag() => string.Create(CultureInfo.InvariantCulture, $"{client}:{_tags++}:").PadRight(random.Chance(0.1) ? 400 : 0, '.');
}
