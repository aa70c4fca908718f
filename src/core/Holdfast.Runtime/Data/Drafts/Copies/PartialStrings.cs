using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// The long strings of a scratch keyspace that are copied from their replicas page by page, as operations need them (docs/adr/0059).
/// A string is completed before any operation that isn't known to use only parts of it. Until then, it keeps its key and never shrinks.
/// </summary>
internal sealed class PartialStrings(KeyspaceState scratch)
{
    /// <summary>A shorter string is copied at once.</summary>
    public const int MinBytes = 4 * PageBytes;

    private const int PageBytes = 1024;

    private readonly Dictionary<byte[], Original> _originals = new(BytesComparer.Instance);
    private readonly List<(long Start, long End)> _ranges = [];

    /// <summary>Whether a page was needed after its key had changed, and so was filled with zeros.</summary>
    public bool HasLostPages { get; private set; }

    /// <summary>Gives a key the string that its replica holds, without copying any of it.</summary>
    public void Add(ScriptKey key, KeyspaceState replica, scoped in ValueView value)
    {
        scratch.AddUnfilled(key.Slot, key.Name, value.Value.Length, key.DeadlineMs);
        _originals.Add(key.Name, new Original(key, replica, value.Revision, value.Value.Length));
    }

    /// <summary>Copies what a request may use, before it is executed at a time in ms since the Unix epoch.</summary>
    public void Prepare(scoped in Request request, ulong nowMs)
    {
        if (_originals.Count == 0)
        {
            return;
        }

        if (request.Operation == Operation.Batch)
        {
            ReadOnlySpan<byte> rest = request.Value;
            for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
            {
                Prepare(operation, nowMs);
            }

            return;
        }

        foreach (byte[] name in RequestNames.KeysOf(request))
        {
            _ranges.Clear();
            if (_originals.TryGetValue(name, out Original? original) && TryListRanges(request, original.Key.Slot, nowMs))
            {
                FillRanges(original);
            }
            else
            {
                Complete(name);
            }
        }
    }

    /// <summary>Copies the rest of a key's string, if some is missing.</summary>
    public void Complete(byte[] name)
    {
        if (!_originals.Remove(name, out Original? original))
        {
            return;
        }

        int start = 0;
        foreach (int page in original.Pages.Order())
        {
            Fill(original, start, page * PageBytes);
            start = (page + 1) * PageBytes;
        }

        Fill(original, start, original.Length);
    }

    /// <summary>The keyspace was emptied.</summary>
    public void Clear()
    {
        _originals.Clear();
        HasLostPages = false;
    }

    private bool TryListRanges(scoped in Request operation, Slot slot, ulong nowMs) =>
        (operation.Flags & RequestFlags.ReturnOld) == RequestFlags.None && operation.Operation switch
        {
            Operation.Check or Operation.Deadline or Operation.Measure or Operation.Append => true,
            Operation.Call or Operation.Query => scratch.Calls.TryListRanges(operation.Value, slot, _ranges),

            // A deadline in the past deletes the key.
            Operation.Expire => operation.Expiry.Kind == ExpiryKind.Never
                || operation.Expiry.Milliseconds > (operation.Expiry.Kind == ExpiryKind.At ? (long)nowMs : 0),
            _ => false,
        };

    private void FillRanges(Original original)
    {
        foreach ((long start, long end) in _ranges)
        {
            for (long page = start / PageBytes; page * PageBytes < Math.Min(end, original.Length); page++)
            {
                if (original.Pages.Add((int)page))
                {
                    Fill(original, (int)page * PageBytes, Math.Min(((int)page + 1) * PageBytes, original.Length));
                }
            }
        }
    }

    private void Fill(Original original, int start, int end)
    {
        if (start >= end)
        {
            return;
        }

        ScriptKey key = original.Key;
        Span<byte> bytes = scratch.BytesToFill(key.Slot, key.Name, start, end - start);
        if (original.Replica.TryGet(key.Slot, key.Name, out ValueView value) && value.Revision == original.Revision)
        {
            value.Value[start..end].CopyTo(bytes);
        }
        else
        {
            // The key has changed while the run was paused, so the run will be discarded.
            bytes.Clear();
            HasLostPages = true;
        }
    }

    private sealed record Original(ScriptKey Key, KeyspaceState Replica, Revision Revision, int Length)
    {
        /// <summary>The pages that were copied. The script may have changed them since.</summary>
        public HashSet<int> Pages { get; } = [];
    }
}
