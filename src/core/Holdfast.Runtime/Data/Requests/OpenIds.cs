using System.Runtime.CompilerServices;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// Counts another node's unanswered requests by the low bits of their ids, which costs far less than a set. That node numbers its requests
/// in sequence, so few share a counter. If a lost one does, it is found once the others are answered.
/// </summary>
internal sealed class OpenIds
{
    private const int Size = 4096;

    private Counters _counters;

    public void Add(ulong id) => CounterOf(id)++;

    public void Remove(ulong id)
    {
        ref ushort counter = ref CounterOf(id);
        if (counter > 0)
        {
            counter--;
        }
    }

    public bool MayContain(ulong id) => CounterOf(id) > 0;

    private ref ushort CounterOf(ulong id) => ref _counters[(int)(id % Size)];

    [InlineArray(Size)]
    private struct Counters
    {
        private ushort _first;
    }
}
