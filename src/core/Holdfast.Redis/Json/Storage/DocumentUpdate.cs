namespace Holdfast.Json;

/// <summary>A value that a path has matched: its number among the matches, and the index of each child on the way to it.</summary>
internal readonly record struct Target(int Number, int[] Location) : IComparable<Target>
{
    public int Depth => Location.Length;

    public int CompareTo(Target other) =>
        Location.AsSpan().SequenceCompareTo(other.Location) is not 0 and var order ? order : Number.CompareTo(other.Number);
}

/// <summary>Returns a target's new value: the same array if its parent needs no change, or null to remove it.</summary>
internal delegate byte[]? ValueChange(ValueEditor editor, byte[] value, Target target);

/// <summary>Collects the targets of a write, and then changes them in one pass, so that each text is rewritten once.</summary>
internal sealed class DocumentUpdate
{
    private const int BytesPerTarget = 96;
    private const int QueueSteps = 16;

    // Unlike a sort, a heap can be suspended between its steps.
    private readonly PriorityQueue<bool, Target> _targets = new();
    private readonly DocumentWriter _writer;
    private readonly ValueEditor _editor;
    private ValueChange _change = null!;
    private bool _isOutermostOnly;
    private long _addedBytes;

    public DocumentUpdate(IDocumentItems items, Budget budget)
    {
        Document = new Document(items, budget);
        _ = Document.ReadHead(out long nextId, out long containerBytes);
        _writer = new DocumentWriter(items, budget, nextId, containerBytes);
        _editor = new ValueEditor(Document, _writer);
    }

    public Document Document { get; }

    /// <summary>The number of matches, including those that are no targets.</summary>
    public int Matches { get; private set; }

    /// <summary>The number of the last match that is a target; -1 if there is none.</summary>
    public int LastTarget { get; private set; } = -1;

    /// <summary>Whether the change inserts or removes elements of its targets, which are arrays.</summary>
    public bool ResizesTargets { get; set; }

    /// <summary>Adds the matches of a path that meet a condition.</summary>
    public void Select(ReadOnlyMemory<PathStep> steps, Predicate<ReadOnlySpan<byte>> isTarget) =>
        new PathMatcher(Document).Match(steps, (value, location) =>
        {
            Document.Budget.Keep(BytesPerTarget + (location.Count * sizeof(int)));
            if (isTarget(value))
            {
                _targets.Enqueue(true, new Target(LastTarget = Matches, [.. location]));
                Document.Budget.Meter(QueueSteps);
            }

            Matches++;
            return true;
        });

    /// <summary>Changes the targets. One that is within another changes first.</summary>
    /// <param name="change">The change. It must not remove the root.</param>
    /// <param name="isOutermostOnly">Whether to skip repeated targets, and those within another.</param>
    public void Apply(ValueChange change, bool isOutermostOnly)
    {
        (_change, _isOutermostOnly) = (change, isOutermostOnly);
        byte[] root = Document.Root.ToArray();
        byte[] changed = Rewrite(root, location: [])!;
        if (changed != root || _writer.HasWritten)
        {
            _writer.PutRoot(changed);
        }
    }

    private byte[]? Rewrite(byte[] value, ReadOnlySpan<int> location)
    {
        Document.Budget.CountCopy(value.Length);
        List<Target> own = [];
        while (NextWithin(location) is { } next && (next.Depth == location.Length || (_isOutermostOnly && own.Count > 0)))
        {
            _targets.Dequeue();
            Document.Budget.Meter(QueueSteps);
            if (own.Count == 0 || !_isOutermostOnly)
            {
                own.Add(next);
            }
        }

        // Embeddings are written whole. An array that is changed element by element would otherwise be copied by each command.
        bool hasInnerTargets = NextWithin(location) is not null;
        if (Document.Budget.SplitsNumberArrays && Matches == 1 && (hasInnerTargets || (ResizesTargets && own.Count > 0)))
        {
            value = _writer.SplitNumbers(value);
        }

        byte[]? changed = !hasInnerTargets ? value
            : ItemLayout.IsContainer(value) ? RewriteContainer(value, location)
            : RewriteText(value, location);
        foreach (Target target in own)
        {
            int before = changed!.Length;
            Document.Budget.Visit(before);
            changed = _change(_editor, changed, target);

            // Each enclosing text has its own buffer, so their limits alone would add up.
            _addedBytes += Math.Max(0, (changed?.Length ?? 0) - before);
            Document.Budget.RequireDocument(_addedBytes);
            Document.Budget.RequireMemory(_addedBytes);
        }

        return changed;
    }

    private byte[] RewriteContainer(byte[] container, ReadOnlySpan<int> location)
    {
        for (int removed = 0; NextWithin(location) is { } next;)
        {
            StoredChild child = _editor.ChildAt(container, next.Location[location.Length] - removed);
            byte[]? changed = Rewrite(child.Value, next.Location.AsSpan(0, location.Length + 1));
            removed += changed is null ? 1 : 0;
            if (changed != child.Value)
            {
                _writer.SetChild(container, child, changed);
            }
        }

        return container;
    }

    private byte[] RewriteText(byte[] text, ReadOnlySpan<int> location)
    {
        TextBuffer rewritten = Document.Budget.NewText(text.Length);
        rewritten.Add(text[0]);
        bool isChanged = false;
        int copied = 1;
        Children child = Document.ChildrenOf(text);
        Target? next = NextWithin(location);
        for (; next is { Location: var path } && path[location.Length] > child.Index && child.MoveTo(path[location.Length]);
            next = NextWithin(location))
        {
            Range place = child.PlaceIn(text);
            CopyChildren(text, copied, place.Start.Value - 1, rewritten);
            copied = place.End.Value + 1;
            byte[] old = child.Value.ToArray();
            byte[]? changed = Rewrite(old, path.AsSpan(0, location.Length + 1));
            isChanged |= changed != old;
            if (changed is not null)
            {
                rewritten.AddChild(child.Name, changed);
            }
        }

        CopyChildren(text, copied, text.Length - 1, rewritten);

        // A target can be left only if two references share a container, and the first has changed it.
        rewritten.Add(text[^1]);
        return next is not null ? throw DocumentException.Damaged() : isChanged ? rewritten.Finish() : text;
    }

    private void CopyChildren(byte[] text, int start, int end, TextBuffer output)
    {
        if (start < end)
        {
            Document.Budget.CountCopy(end - start);
            output.AddChild(default, text.AsSpan(start..end));
        }
    }

    private Target? NextWithin(ReadOnlySpan<int> location) =>
        _targets.TryPeek(out _, out Target next) && next.Location.AsSpan().StartsWith(location) ? next : null;
}
