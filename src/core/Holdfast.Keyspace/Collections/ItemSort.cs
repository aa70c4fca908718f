using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>
/// Sorts millions of entries by a number, then by bytes, then by a tag. It is a radix sort in place, in native memory, that reports its
/// steps, so it can be suspended.
/// </summary>
/// <param name="meter">Takes the steps.</param>
/// <param name="expected">How many entries are to come, as far as is known.</param>
internal sealed unsafe class ItemSort(WorkMeter meter, long expected = 64) : IDisposable
{
    private const int MaxInsertionSorted = 32;
    private const int Buckets = 256;
    private const int FetchedAhead = 8;
    private const int MeteredEntries = 4096;

    // A key holds so many of an entry's bytes, and then how many are left.
    private const int BytesOfKey = 7;
    private const int KeyIsTag = -1;

    private Entry* _entries;
    private long _capacity;

    public long Count { get; private set; }

    /// <summary>Adds an entry. Its bytes are not copied, and must not move: they lie in a block or are pinned.</summary>
    public void Add(ulong key, ReadOnlySpan<byte> bytes, uint tag = 0)
    {
        if (Count == _capacity)
        {
            _capacity = Math.Max(expected + 1, 2 * _capacity);
            _entries = (Entry*)NativeMemory.Realloc(_entries, (nuint)(_capacity * sizeof(Entry)));
        }

        _entries[Count++] = new Entry
        {
            Key = key,
            Start = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(bytes)),
            Length = bytes.Length,
            Tag = tag,
        };
        meter.Add(1);
    }

    /// <summary>The bytes of an entry, with so many of those that lie before and behind them. Fastest with rising indexes.</summary>
    public ReadOnlySpan<byte> BytesAt(long index, int before = 0, int behind = 0)
    {
        CacheLine.Fetch(_entries[Math.Min(index + FetchedAhead, Count - 1)].Start);
        return new ReadOnlySpan<byte>(_entries[index].Start - before, before + _entries[index].Length + behind);
    }

    public uint TagAt(long index) => _entries[index].Tag;

    public void Sort()
    {
        var runs = new Stack<Run>();
        runs.Push(new Run(0, Count, Consumed: 0));
        while (runs.TryPop(out Run run))
        {
            if (run.Count <= MaxInsertionSorted)
            {
                InsertionSort(_entries + run.Start, (int)run.Count);
            }
            else if (DifferingBits(run) is var bits and not 0)
            {
                Distribute(run, Math.Max(0, 56 - BitOperations.LeadingZeroCount(bits)), runs);
            }
            else if (run.Consumed != KeyIsTag)
            {
                runs.Push(NextKeys(run));
            }
        }
    }

    public void Dispose()
    {
        NativeMemory.Free(_entries);
        _entries = null;
    }

    private static bool IsBefore(in Entry left, in Entry right) =>
        left.Key != right.Key ? left.Key < right.Key
        : left.Bytes.SequenceCompareTo(right.Bytes) is var order and not 0 ? order < 0
        : left.Tag < right.Tag;

    private void InsertionSort(Entry* entries, int count)
    {
        for (int i = 1; i < count; i++)
        {
            Entry entry = entries[i];
            int at = i;
            for (; at > 0 && IsBefore(entry, entries[at - 1]); at--)
            {
                entries[at] = entries[at - 1];
            }

            entries[at] = entry;
        }

        meter.Add(count);
    }

    private ulong DifferingBits(Run run)
    {
        Entry* entries = _entries + run.Start;
        ulong bits = 0;
        for (long i = 1; i < run.Count; i++)
        {
            bits |= entries[i].Key ^ entries[0].Key;
            Report(i);
        }

        return bits;
    }

    // American flag sort (McIlroy, Bostic and McIlroy), by the eight bits of the keys from a shift on.
    private void Distribute(Run run, int shift, Stack<Run> runs)
    {
        Entry* entries = _entries + run.Start;
        Span<long> next = stackalloc long[Buckets];
        Span<long> ends = stackalloc long[Buckets];
        ends.Clear();
        for (long i = 0; i < run.Count; i++)
        {
            ends[(byte)(entries[i].Key >> shift)]++;
            Report(i);
        }

        long start = 0;
        for (int bucket = 0; bucket < Buckets; bucket++)
        {
            if (ends[bucket] > 1)
            {
                runs.Push(run with { Start = run.Start + start, Count = ends[bucket] });
            }

            next[bucket] = start;
            ends[bucket] = start += ends[bucket];
        }

        long placed = 0;
        for (int bucket = 0; bucket < Buckets; bucket++)
        {
            while (next[bucket] < ends[bucket])
            {
                Entry* entry = entries + next[bucket];
                Entry* place = entries + next[(byte)(entry->Key >> shift)]++;
                CacheLine.Fetch(place + 4);
                (*entry, *place) = (*place, *entry);
                Report(++placed);
            }
        }
    }

    // All keys of the run are equal: they get the next bytes, or the tags if the bytes are equal, too.
    private Run NextKeys(Run run)
    {
        Entry* entries = _entries + run.Start;
        bool isExhausted = run.Consumed > 0 && entries[0].Length <= run.Consumed;
        Span<byte> key = stackalloc byte[sizeof(ulong)];
        for (long i = 0; i < run.Count; i++)
        {
            ReadOnlySpan<byte> rest = isExhausted ? default : BytesAt(run.Start + i)[run.Consumed..];
            key.Clear();
            rest[..Math.Min(rest.Length, BytesOfKey)].CopyTo(key);
            key[BytesOfKey] = (byte)Math.Min(rest.Length, BytesOfKey + 1);
            entries[i].Key = isExhausted ? entries[i].Tag : BinaryPrimitives.ReadUInt64BigEndian(key);
            meter.Add(1);
        }

        return run with { Consumed = isExhausted ? KeyIsTag : run.Consumed + BytesOfKey };
    }

    // An entry of a pass takes a quarter of a step.
    private void Report(long passed)
    {
        if ((passed & (MeteredEntries - 1)) == MeteredEntries - 1)
        {
            meter.Add(MeteredEntries / 4);
        }
    }

    /// <summary>Entries that are still to be sorted among themselves, and how many of their bytes the keys have covered.</summary>
    private readonly record struct Run(long Start, long Count, int Consumed);

    private struct Entry
    {
        public ulong Key;
        public byte* Start;
        public int Length;
        public uint Tag;

        public readonly ReadOnlySpan<byte> Bytes => new(Start, Length);
    }
}
