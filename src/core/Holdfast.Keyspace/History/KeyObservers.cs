using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Is notified of the keys that a log entry has changed. It may read the keyspace, but not change it or its observers.</summary>
public interface IKeyObserver
{
    /// <summary>
    /// Called after the whole entry is applied, once for each of its changes, in order. Changes that were undone are not reported.
    /// </summary>
    /// <param name="key">The key, valid during the call. It is empty for a flush and for the marker of a hand-over.</param>
    /// <param name="kind">What happened to the key.</param>
    void KeyChanged(ReadOnlySpan<byte> key, ChangeKind kind);
}

/// <summary>The observers of a keyspace. They are not part of the replicated state.</summary>
public sealed class KeyObservers
{
    private readonly List<IKeyObserver> _observers = [];

    internal bool IsEmpty => _observers.Count == 0;

    /// <summary>Adds an observer, unless it was already added.</summary>
    public void Add(IKeyObserver observer)
    {
        if (!_observers.Contains(observer))
        {
            _observers.Add(observer);
        }
    }

    /// <summary>Removes an observer, if it was added.</summary>
    public void Remove(IKeyObserver observer) => _observers.Remove(observer);

    /// <summary>Reports the changes from a position of the history on. The history has every change that stands, and no other.</summary>
    internal void Notify(ChangeHistory history, long from)
    {
        for (int i = 0; i < _observers.Count; i++)
        {
            history.ReportKeys(from, _observers[i]);
        }
    }
}
