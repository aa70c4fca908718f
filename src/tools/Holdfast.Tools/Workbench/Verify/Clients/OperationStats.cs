using System.Globalization;
using Holdfast.Api;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>Counts the outcomes of operations, in total and since the last line of the timeline. Thread-safe.</summary>
internal sealed class OperationStats(TimeProvider clock)
{
    /// <summary>What stands over the columns of <see cref="Take"/>.</summary>
    public const string Heading = "replies/s  not applied  unknown  longest wait";

    private readonly Lock _lock = new();
    private readonly int[] _all = new int[Enum.GetValues<OperationOutcome>().Length];
    private int[] _recent = new int[Enum.GetValues<OperationOutcome>().Length];
    private readonly SortedDictionary<string, int> _faults = new(StringComparer.Ordinal);
    private long? _lastSuccess;
    private TimeSpan _recentWait;

    /// <summary>How many there were.</summary>
    public int Count => _all.Sum();

    /// <summary>How many were carried out, or refused for what a key holds.</summary>
    public int Answered => _all[(int)OperationOutcome.Done] + _all[(int)OperationOutcome.Refused];

    /// <summary>The longest time in which no operation of any client was answered.</summary>
    public TimeSpan LongestWait { get; private set; }

    public void Note(ClientOperation told)
    {
        OperationOutcome outcome = told.Outcome;
        lock (_lock)
        {
            if (outcome is OperationOutcome.NotApplied or OperationOutcome.Unknown)
            {
                _faults[told.Fault.Name()] = _faults.GetValueOrDefault(told.Fault.Name()) + 1;
            }

            _all[(int)outcome]++;
            _recent[(int)outcome]++;
            if (outcome is OperationOutcome.Done or OperationOutcome.Refused)
            {
                NoteWait();
                _lastSuccess = clock.GetTimestamp();
            }
        }
    }

    /// <summary>What clients saw in the time that passed since this was last asked; empty before the first operation.</summary>
    public string Take(TimeSpan passed)
    {
        lock (_lock)
        {
            if (_lastSuccess is null)
            {
                return "";
            }

            NoteWait();
            int[] recent = _recent;
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"{(recent[(int)OperationOutcome.Done] + recent[(int)OperationOutcome.Refused]) / passed.TotalSeconds,9:0}  {recent[(int)OperationOutcome.NotApplied],11}  {recent[(int)OperationOutcome.Unknown],7}  {_recentWait.TotalSeconds,10:0.0} s");
            _recent = new int[recent.Length];
            _recentWait = TimeSpan.Zero;
            return text;
        }
    }

    /// <summary>Why operations failed, the most frequent reason first.</summary>
    public string DescribeFaults() => string.Join(", ", _faults.OrderByDescending(fault => fault.Value).Select(fault => $"{fault.Key} {fault.Value}"));

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Count:N0} operations: {Answered:N0} answered, {_all[(int)OperationOutcome.NotApplied]:N0} not applied, "
        + $"{_all[(int)OperationOutcome.Unknown]:N0} with unknown outcome");

    // What is under way counts, too.
    private void NoteWait()
    {
        TimeSpan wait = _lastSuccess is { } last ? clock.GetElapsedTime(last) : TimeSpan.Zero;
        _recentWait = wait > _recentWait ? wait : _recentWait;
        LongestWait = wait > LongestWait ? wait : LongestWait;
    }
}
