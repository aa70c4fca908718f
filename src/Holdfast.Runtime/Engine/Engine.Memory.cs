using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime;

/// <summary>How much memory the keys may take, and which make room.</summary>
public sealed partial class Engine : IMemoryControl
{
    /// <inheritdoc/>
    public MemorySettings MemorySettings
    {
        get => new(_memory.MaxBytes, _evictor.Policy, _evictor.Samples);
        set
        {
            Invariant.Require(_seat.IsFirst, "the first engine tells the others what holds for the node");
            Adopt(value);
            TellOfNode();
            SendReport(_peers.All);
        }
    }

    /// <inheritdoc/>
    public long UsedMemoryBytes => _memory.UsedBytes;

    /// <inheritdoc/>
    public long EvictedKeys => _evictor.EvictedKeys + _siblings.Sum(static word => word.EvictedKeys);

    private void Adopt(MemorySettings settings)
    {
        (_memory.MaxBytes, _evictor.Policy, _evictor.Samples) = settings;
        _arena.Uses.CountsUses = settings.Policy.IsByFrequency();
    }

    private void EvictKeys()
    {
        _arena.Uses.Seconds = (_nowMicros - _beganMicros) / 1_000_000;
        _evictor.Tick(_nowMicros, mayPropose: !_admission.IsLogHeld);
        if (_evictor.TakeNews())
        {
            SendReport(_peers.All);
        }
    }
}
