using System.Collections.Immutable;

namespace Holdfast.Api;

/// <summary>
/// Passes the completed commands of all front ends to the measurements that are running. While there is none, a front end only checks
/// <see cref="IsOn"/>. Thread-safe.
/// </summary>
public sealed class TrafficTap
{
    private ImmutableArray<Action<ObservedCommand>> _listeners = [];

    /// <summary>Whether a measurement is running.</summary>
    public bool IsOn => !_listeners.IsEmpty;

    /// <summary>Adds a listener. It is called on the threads that serve clients, so it must be quick.</summary>
    public void Add(Action<ObservedCommand> listener) => ImmutableInterlocked.Update(ref _listeners, all => all.Add(listener));

    /// <summary>Removes a listener. A call that is in progress may still reach it.</summary>
    public void Remove(Action<ObservedCommand> listener) => ImmutableInterlocked.Update(ref _listeners, all => all.Remove(listener));

    /// <summary>Reports a command that has its reply.</summary>
    public void Publish(ObservedCommand command)
    {
        foreach (Action<ObservedCommand> listener in _listeners)
        {
            listener(command);
        }
    }
}
