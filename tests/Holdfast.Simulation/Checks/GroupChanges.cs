using System.Runtime.InteropServices;

namespace Holdfast.Simulation;

/// <summary>Finds the replicas of a node that a step changed. Most steps change few or none, and what held for the others still holds.</summary>
internal sealed class GroupChanges
{
    private readonly List<GroupFacts> _changed = [];
    private List<GroupFacts> _before = [];
    private List<GroupFacts> _now = [];
    private int _boot;

    /// <summary>The facts that are not what they were at the last call; all of them for a process that just started.</summary>
    public ReadOnlySpan<GroupFacts> Read(int boot, ISimNode node)
    {
        (_before, _now) = (_now, _before);
        if (_boot != boot)
        {
            _boot = boot;
            _before.Clear();
        }

        _now.Clear();
        _changed.Clear();
        node.ReadGroups(_now);
        for (int i = 0; i < _now.Count; i++)
        {
            if (i >= _before.Count || _before[i] != _now[i])
            {
                _changed.Add(_now[i]);
            }
        }

        return CollectionsMarshal.AsSpan(_changed);
    }
}
