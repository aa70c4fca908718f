using System.Runtime.CompilerServices;

namespace Holdfast.Lua;

/// <summary>The bounds of a run: steps are counted down in slices, and held memory is measured when enough was allocated.</summary>
public sealed partial class LuaState
{
    private const int Slice = 4096;
    private const int MaxHostCalls = 200;
    private const int StepCost = 5;
    private const int MaxUnreportedCost = 32 * 1024;
    private const int HostCallsPerReport = 8;

    private LuaLimits _limits = new(long.MaxValue, long.MaxValue);
    private long _granted;
    private long _allocated;
    private long _unreportedCost;
    private int _hostCallsSinceReport;
    private long _measureAt = long.MaxValue;
    private long _measuredBytes;

    /// <summary>The steps left of this slice. The interpreter takes one for each instruction.</summary>
    internal int Fuel;

    /// <summary>How many calls of host functions and metamethods are nested, each of which takes stack of the thread.</summary>
    internal int HostCalls;

    /// <summary>The steps that the last run took.</summary>
    public long Steps => _granted - Fuel;

    /// <summary>The memory of the running script, including garbage that has not been measured yet.</summary>
    public long AllocatedBytes => _allocated;

    private long HostBytes => _limits.Meter?.HeldBytes ?? 0;

    /// <summary>A host function calls this when <see cref="ILuaMeter.HeldBytes"/> has changed, or before it takes memory briefly.</summary>
    /// <exception cref="LuaLimitException">The script's and the host's memory together exceed the limit.</exception>
    public void CountHostMemory(long temporaryBytes)
    {
        PlanMeasurement();
        Allocate(temporaryBytes);
    }

    private void PlanMeasurement() =>
        _measureAt = Math.Min(_limits.MemoryBytes - HostBytes, Math.Max(_limits.FirstMeasuredBytes, 2 * _measuredBytes));

    private void StartCounting(LuaLimits limits)
    {
        _limits = limits;
        _granted = 0;
        _allocated = 0;
        _unreportedCost = 0;
        _measuredBytes = 0;
        PlanMeasurement();
        Fuel = 0;
        HostCalls = 0;
    }

    private void StopCounting()
    {
        _measureAt = long.MaxValue;
        _limits = _limits with { Meter = null };
    }

    /// <summary>Counts work that steps don't cover, in estimated nanoseconds. Only the host's meter limits it.</summary>
    internal void Charge(long cost)
    {
        _unreportedCost += cost;
        if (_unreportedCost >= MaxUnreportedCost)
        {
            ReportCost();
        }
    }

    /// <summary>A library function may take long without counting it, so the meter gets a look every few calls.</summary>
    internal void CountHostCall()
    {
        if (++_hostCallsSinceReport >= HostCallsPerReport)
        {
            ReportCost();
        }
    }

    private void ReportCost()
    {
        var cost = _unreportedCost;
        (_unreportedCost, _hostCallsSinceReport) = (0, 0);
        _limits.Meter?.Charge(cost);
    }

    /// <summary>Takes steps for work that isn't done in instructions.</summary>
    internal void Work(int steps)
    {
        Fuel -= steps;
        if (Fuel < 0)
        {
            Refuel();
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    internal void Refuel()
    {
        while (Fuel < 0)
        {
            var slice = (int)Math.Min(Slice, _limits.Steps - _granted);
            if (_stopped || slice <= 0)
            {
                Fuel = 0;
                throw new LuaLimitException(_stopped ? LuaLimit.Stopped : LuaLimit.Steps);
            }

            _granted += slice;
            Fuel += slice;
            _unreportedCost += slice * StepCost;
        }

        ReportCost();
    }

    internal void EnterHost()
    {
        if (++HostCalls > MaxHostCalls)
        {
            throw Current.OperationError("C stack overflow");
        }
    }

    /// <summary>
    /// Counts memory before it is taken, and the work to fill it. Past the limit, only what the script can still reach counts.
    /// </summary>
    internal void Allocate(long bytes)
    {
        _allocated += bytes;
        if (bytes >= 1024)
        {
            Work((int)Math.Min(bytes / 64, int.MaxValue));
        }

        if (_allocated >= _measureAt)
        {
            Measure(bytes);
        }
    }

    /// <summary>Counts a string that the host has made without the state.</summary>
    internal LuaValue Adopt(in LuaValue value)
    {
        if (value.Ref is LuaString { Seen: LuaString.Uncounted } text)
        {
            text.Seen = 0;
            Allocate(text.Size);
        }

        return value;
    }

    private void Measure(long coming)
    {
        // An eighth stays free for garbage, so that a script that holds much isn't measured at every step.
        var most = _limits.MemoryBytes - (_limits.MemoryBytes / 8) - HostBytes;
        if (coming < most)
        {
            var held = new HeldMemory(this);
            held.Count(_runTables.Values, _main, Current);
            _measuredBytes = _allocated = held.Bytes + coming;
            PlanMeasurement();
            if (_allocated < most)
            {
                return;
            }
        }

        throw new LuaLimitException(LuaLimit.Memory);
    }
}
