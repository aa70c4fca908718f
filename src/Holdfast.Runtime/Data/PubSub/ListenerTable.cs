using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Which sessions of this node listen to what.</summary>
internal sealed class ListenerTable(MessageCounts counts)
{
    private readonly Names[] _kinds = [new(), new(), new()];

    /// <summary>All sessions that listen, some of them several times.</summary>
    public IEnumerable<EngineSession> Sessions => _kinds.SelectMany(static kind => kind.All.Values).SelectMany(static sessions => sessions);

    /// <summary>A session listens to a name from now on.</summary>
    public void Add(ChannelKind kind, ReadOnlySpan<byte> name, EngineSession session)
    {
        ref HashSet<EngineSession>? sessions = ref CollectionsMarshal.GetValueRefOrAddDefault(_kinds[(int)kind].Lookup, name, out _);
        (sessions ??= []).Add(session);
        Count();
    }

    /// <summary>A session listens to a name no more.</summary>
    public void Remove(ChannelKind kind, ReadOnlySpan<byte> name, EngineSession session)
    {
        Names names = _kinds[(int)kind];
        if (names.Lookup.TryGetValue(name, out HashSet<EngineSession>? sessions) && sessions.Remove(session) && sessions.Count == 0)
        {
            names.Lookup.Remove(name);
            Count();
        }
    }

    /// <summary>Adds who is to get a message of a channel, with the pattern that it asked for; null where that was the channel.</summary>
    public void Find(ChannelKind kind, ReadOnlySpan<byte> channel, List<(EngineSession Session, byte[]? Pattern)> found)
    {
        if (_kinds[(int)kind].Lookup.TryGetValue(channel, out HashSet<EngineSession>? sessions))
        {
            foreach (EngineSession session in sessions)
            {
                found.Add((session, null));
            }
        }

        if (kind != ChannelKind.Channel)
        {
            return;
        }

        foreach ((byte[] pattern, HashSet<EngineSession> listeners) in _kinds[(int)ChannelKind.Pattern].All)
        {
            if (GlobPattern.Matches(pattern, channel))
            {
                foreach (EngineSession session in listeners)
                {
                    found.Add((session, pattern));
                }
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
                Add(found, name.ToArray(), known.Lookup.TryGetValue(name, out HashSet<EngineSession>? sessions) ? sessions.Count : 0);
                continue;
            }

            var matcher = new GlobMatcher(name, Limits.MaxChannelBytes);
            foreach ((byte[] match, HashSet<EngineSession> sessions) in known.All)
            {
                if (matcher.Matches(match) && !match.AsSpan().SequenceEqual(ScriptChannel.Name))
                {
                    Add(found, match, sessions.Count);
                }
            }
        }

        return found.Count <= ListenerQuestion.MostNames;
    }

    /// <summary>Adds to how often a name is listened to.</summary>
    public static void Add(Dictionary<byte[], long> found, byte[] name, long count) => CollectionsMarshal.GetValueRefOrAddDefault(found, name, out _) += count;

    private void Count()
    {
        counts.Channels = _kinds[(int)ChannelKind.Channel].All.Count;
        counts.Patterns = _kinds[(int)ChannelKind.Pattern].All.Count;
        Names shards = _kinds[(int)ChannelKind.Shard];
        counts.ShardChannels = shards.All.Count - (shards.Lookup.ContainsKey(ScriptChannel.Name) ? 1 : 0);
    }

    private sealed class Names
    {
        public Names() => Lookup = All.GetAlternateLookup<ReadOnlySpan<byte>>();

        public Dictionary<byte[], HashSet<EngineSession>> All { get; } = new(BytesComparer.Instance);

        public Dictionary<byte[], HashSet<EngineSession>>.AlternateLookup<ReadOnlySpan<byte>> Lookup { get; }
    }
}
