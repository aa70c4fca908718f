using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Which sessions of this node listen to what.</summary>
internal sealed class ListenerTable(MessageCounts counts)
{
    private readonly Names[] _kinds = [new(), new(), new()];

    /// <summary>The sessions with a subscription from this time or before, some of them several times.</summary>
    public IEnumerable<EngineSession> SubscribedBy(long micros) => _kinds
        .SelectMany(static kind => kind.All.Values).SelectMany(static sessions => sessions)
        .Where(since => since.Value <= micros).Select(static since => since.Key);

    /// <summary>A session listens to a name from now on.</summary>
    public void Add(ChannelKind kind, ReadOnlySpan<byte> name, EngineSession session, long nowMicros)
    {
        ref Subscribers? sessions = ref CollectionsMarshal.GetValueRefOrAddDefault(_kinds[(int)kind].Lookup, name, out _);
        (sessions ??= []).TryAdd(session, nowMicros);
        Count();
    }

    /// <summary>A session listens to a name no more.</summary>
    public void Remove(ChannelKind kind, ReadOnlySpan<byte> name, EngineSession session)
    {
        Names names = _kinds[(int)kind];
        if (names.Lookup.TryGetValue(name, out Subscribers? sessions) && sessions.Remove(session) && sessions.Count == 0)
        {
            names.Lookup.Remove(name);
            Count();
        }
    }

    /// <summary>Adds those who had subscribed to a channel by some time, each with its pattern; null for the channel itself.</summary>
    public void Find(ChannelKind kind, ReadOnlySpan<byte> channel, long micros, List<(EngineSession Session, byte[]? Pattern)> found)
    {
        if (_kinds[(int)kind].Lookup.TryGetValue(channel, out Subscribers? sessions))
        {
            sessions.AddTo(found, pattern: null, micros);
        }

        if (kind != ChannelKind.Channel)
        {
            return;
        }

        foreach ((byte[] pattern, Subscribers listeners) in _kinds[(int)ChannelKind.Pattern].All)
        {
            if (GlobPattern.Matches(pattern, channel))
            {
                listeners.AddTo(found, pattern, micros);
            }
        }
    }

    /// <summary>Answers a question for this node, into <paramref name="found"/>; false when there are more names than may be told.</summary>
    public bool TryAnswer(in ListenerQuestion question, ReadOnlySpan<byte> names, Dictionary<byte[], long> found)
    {
        Names known = _kinds[(int)question.Kind];
        while (ListenerQuestion.TryReadName(ref names, out ReadOnlySpan<byte> name))
        {
            if (question.ByName)
            {
                Add(found, name.ToArray(), known.Lookup.TryGetValue(name, out Subscribers? sessions) ? sessions.Count : 0);
                continue;
            }

            var matcher = new GlobMatcher(name, Limits.MaxChannelBytes);
            foreach ((byte[] match, Subscribers sessions) in known.All)
            {
                if (matcher.Matches(match) && !match.AsSpan().SequenceEqual(ScriptChannel.Name))
                {
                    Add(found, match, sessions.Count);
                }
            }
        }

        return found.Count <= ListenerQuestion.MostNames;
    }

    /// <summary>How many names of a kind clients have subscribed to.</summary>
    public int CountOf(ChannelKind kind) =>
        _kinds[(int)kind].All.Count - (_kinds[(int)kind].Lookup.ContainsKey(ScriptChannel.Name) ? 1 : 0);

    /// <summary>Adds to how often a name is listened to.</summary>
    public static void Add(Dictionary<byte[], long> found, byte[] name, long count) => CollectionsMarshal.GetValueRefOrAddDefault(found, name, out _) += count;

    private void Count()
    {
        counts.Channels = CountOf(ChannelKind.Channel);
        counts.Patterns = CountOf(ChannelKind.Pattern);
        counts.ShardChannels = CountOf(ChannelKind.Shard);
    }

    /// <summary>The sessions of one name, and when each subscribed.</summary>
    private sealed class Subscribers : Dictionary<EngineSession, long>
    {
        public void AddTo(List<(EngineSession Session, byte[]? Pattern)> found, byte[]? pattern, long micros)
        {
            foreach ((EngineSession session, long sinceMicros) in this)
            {
                if (sinceMicros <= micros)
                {
                    found.Add((session, pattern));
                }
            }
        }
    }

    private sealed class Names
    {
        public Names() => Lookup = All.GetAlternateLookup<ReadOnlySpan<byte>>();

        public Dictionary<byte[], Subscribers> All { get; } = new(BytesComparer.Instance);

        public Dictionary<byte[], Subscribers>.AlternateLookup<ReadOnlySpan<byte>> Lookup { get; }
    }
}
