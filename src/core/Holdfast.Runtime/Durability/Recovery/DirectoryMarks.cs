using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>What a node's directory is by the word of all that were heard.</summary>
internal enum DirectoryAge
{
    /// <summary>Too few were heard to know.</summary>
    Unknown,

    /// <summary>Nobody knows a newer one.</summary>
    Newest,

    /// <summary>Some node knows a newer one, but the rest must be heard: perhaps the whole cluster went back.</summary>
    Doubtful,

    /// <summary>It is an older copy, and the others are not.</summary>
    Older,

    /// <summary>It is an older copy, as are those of so many nodes that the others could not go on: the whole cluster went back.</summary>
    OlderAsMost,
}

/// <summary>
/// What the nodes know of one another's directories: how often each was started, and how far its log was. By it an older copy is told
/// from the newest (docs/adr/0018).
/// </summary>
/// <param name="self">This node.</param>
/// <param name="remembered">What the directory remembers of the others'.</param>
internal sealed class DirectoryMarks(uint self, IEnumerable<DirectoryMark> remembered)
{
    private const long RememberMicros = 60_000_000;

    private readonly Dictionary<uint, DirectoryMark> _known = remembered.ToDictionary(mark => mark.Node, mark => As(mark, isHeard: false));
    private readonly Dictionary<uint, Word> _words = [];
    private Dictionary<uint, DirectoryMark> _onDisk = remembered.ToDictionary(mark => mark.Node);
    private long _writtenMicros;

    /// <summary>This directory; null when nothing is promised of it, so that it can't be held to anything.</summary>
    public DirectoryMark? Own { get; set; }

    /// <summary>The others' directories, as far as each was known.</summary>
    public IEnumerable<DirectoryMark> Others => _known.Values.OrderBy(mark => mark.Node);

    /// <summary>The best that any other node knows of this directory, and who; null when it is nothing newer.</summary>
    public (uint Node, DirectoryMark Mark)? Better => Own is not { } own ? null : _words
        .Select(word => (word.Key, Mark: word.Value.Of(self)))
        .Where(known => known.Mark is not null && IsNewer(known.Mark, own))
        .OrderByDescending(known => known.Mark!.IsHeard)
        .ThenByDescending(known => known.Mark!.Starts)
        .Select(known => ((uint, DirectoryMark)?)(known.Key, known.Mark!))
        .FirstOrDefault();

    /// <summary>A node told of its directory and of those it knows. The last word counts.</summary>
    public void Hear(uint node, DirectoryMark? mark, IReadOnlyList<DirectoryMark> known)
    {
        _words[node] = new Word(mark, known);
        if (mark is { IsTrial: false } && !IsOlder(node))
        {
            _known[node] = As(mark, isHeard: true);
        }
    }

    /// <summary>Whether another node runs on an older copy than this one knows of.</summary>
    public bool IsOlder(uint node) =>
        _words.TryGetValue(node, out Word? word) && word.Mark is { } mark && _known.TryGetValue(node, out DirectoryMark? known) && IsNewer(known, mark);

    /// <summary>What this directory is.</summary>
    /// <param name="members">The nodes of the cluster.</param>
    /// <param name="words">How many others must have been heard before it passes for the newest.</param>
    public DirectoryAge Judge(IReadOnlyCollection<uint> members, int words)
    {
        if (Own is null || Better is not { } better)
        {
            return _words.Count >= words ? DirectoryAge.Newest : DirectoryAge.Unknown;
        }

        // Who has known it since before this start was not restored together with it.
        if (better.Mark.IsHeard)
        {
            return DirectoryAge.Older;
        }

        uint[] heard = [.. members.Where(node => node == self || _words.ContainsKey(node))];
        int newest = heard.Count(node => !IsOlderByAnyone(node));
        return newest > members.Count / 2 ? DirectoryAge.Older
            : heard.Length == members.Count ? DirectoryAge.OlderAsMost
            : DirectoryAge.Doubtful;
    }

    /// <summary>
    /// Whether what is known is to be written down now. A directory can be replaced only while its node is down, so what counts is where each
    /// was when it was last heard; once a minute is for the case that all go down together.
    /// </summary>
    public bool IsWorthWriting(long nowMicros, Predicate<uint> isUp) => _known.Values.Any(mark =>
        !_onDisk.TryGetValue(mark.Node, out DirectoryMark? old)
        || old.Start != mark.Start
        || (old.Written != mark.Written && (!isUp(mark.Node) || nowMicros - _writtenMicros >= RememberMicros)));

    /// <summary>These are on the disk.</summary>
    public void Written(IEnumerable<DirectoryMark> marks, long nowMicros)
    {
        _writtenMicros = nowMicros;
        _onDisk = marks.ToDictionary(mark => mark.Node);
    }

    /// <summary>
    /// The mark of a copy that goes on all the same: above all that the others know of this directory, so that nobody takes it for older again.
    /// </summary>
    public DirectoryMark Raise(ulong start)
    {
        DirectoryMark own = Own ?? throw Invariant.Unreachable("only a directory with a mark is an older copy");
        DirectoryMark[] known = [.. _words.Values.Select(word => word.Of(self)).OfType<DirectoryMark>(), own];
        ulong written = known.Max(mark => mark.Written);
        return new DirectoryMark
        {
            Node = self,
            Starts = known.Max(mark => mark.Starts) + 1,
            Start = start,
            Began = written,
            Written = written,
            WasOlder = true,
            Incarnation = own.Incarnation,
        };
    }

    private bool IsOlderByAnyone(uint node)
    {
        DirectoryMark? mark = node == self ? Own : _words[node].Mark;
        return mark is not null
            && (mark.WasOlder
                || (_known.TryGetValue(node, out DirectoryMark? known) && IsNewer(known, mark))
                || _words.Values.Any(word => word.Of(node) is { } told && IsNewer(told, mark)));
    }

    /// <summary>
    /// Whether a mark is of a later state of a directory than the one that a node was started on. What the same start has told is never news. A start that is
    /// not in this directory's count shows that it went on elsewhere, unless that began with less: then that was the older copy, and this is the newest put back.
    /// </summary>
    private static bool IsNewer(DirectoryMark known, DirectoryMark own) =>
        IsOfSameDirectory(known, own)
        && known.Start != own.Start
        && (known.Written > own.Began || (known.Starts >= own.Starts && known.Began >= own.Began));

    /// <summary>A node that lost its directory has another one. Marks of older versions don't tell which.</summary>
    private static bool IsOfSameDirectory(DirectoryMark one, DirectoryMark other) =>
        one.Incarnation == other.Incarnation || one.Incarnation == 0 || other.Incarnation == 0;

    private static DirectoryMark As(DirectoryMark mark, bool isHeard)
    {
        DirectoryMark copy = mark.Clone();
        copy.IsHeard = isHeard;
        return copy;
    }

    private sealed record Word(DirectoryMark? Mark, IReadOnlyList<DirectoryMark> Known)
    {
        public DirectoryMark? Of(uint node) => Known.FirstOrDefault(mark => mark.Node == node);
    }
}
