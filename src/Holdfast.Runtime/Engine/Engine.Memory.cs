using Holdfast.Api;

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
            Adopt(value);
            SendReport(_peers.All);
        }
    }

    /// <inheritdoc/>
    public long UsedMemoryBytes => _memory.UsedBytes;

    /// <inheritdoc/>
    public long EvictedKeys => _evictor.EvictedKeys;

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
