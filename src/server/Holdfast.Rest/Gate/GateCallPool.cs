using System.Collections.Concurrent;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;

namespace Holdfast.Rest.Gate;

/// <summary>
/// Keeps calls, and so their sessions, between HTTP requests: requests of different HTTP calls have no order among each
/// other, so any of them can use any session. Thread-safe.
/// </summary>
public sealed class GateCallPool(IRequestGate gate, IRouteMap routes, AccessControl access, TrafficTap traffic) : IDisposable
{
    /// <summary>As many as a busy engine has calls open at once; more are made when needed and closed after use.</summary>
    private const int MaxIdle = 256;

    private readonly Idle[] _idle = [.. Enumerable.Range(0, EngineIndex.MaxEngines).Select(static _ => new Idle())];
    private volatile bool _disposed;

    /// <summary>Who may do what.</summary>
    public AccessControl Access => access;

    /// <summary>Receives the completed requests while hot keys are measured.</summary>
    public TrafficTap Traffic => traffic;

    /// <summary>A call for one caller, which disposes it. What it asks is judged by the rights of the login's user.</summary>
    /// <param name="login">For whom it asks.</param>
    /// <param name="isPart">Whether the caller tells operators of the whole.</param>
    public GateCall Rent(Login login, bool isPart = false) => Take(login, isPart, loop: null, memory: null);

    /// <summary>A call whose reply can be large, and counts in the budget of an HTTP request. It stays on that request's loop.</summary>
    internal GateCall Rent(RestCall call) => Take(call.Login, isPart: false, call.Loop, call.Memory);

    /// <summary>A call for what the front end itself needs to know.</summary>
    public GateCall RentForFrontEnd(CallMemory? memory = null) => Take(null, isPart: false, loop: null, memory);

    /// <summary>Why a login may not ask something of the store; null when it may.</summary>
    public Fault? Refuse(Login login, in Request request)
    {
        Fault? refusal = RequestRights.Refuse(login, request);
        if (refusal is { Code: FaultCode.Forbidden })
        {
            access.Refused(login, "command", RequestRights.RefusedCommand(login.User, request));
        }

        return refusal;
    }

    /// <summary>Takes a call back that has no open request.</summary>
    public void Return(GateCall call)
    {
        Idle idle = _idle[call.Engine];
        if (Interlocked.Increment(ref idle.Count) > MaxIdle || _disposed)
        {
            Interlocked.Decrement(ref idle.Count);
            call.Close();
            return;
        }

        idle.Calls.Enqueue(call);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _disposed = true;
        foreach (Idle idle in _idle)
        {
            while (idle.Calls.TryDequeue(out GateCall? call))
            {
                call.Close();
            }
        }
    }

    private GateCall Take(Login? login, bool isPart, ICallLoop? loop, CallMemory? memory)
    {
        int engine = loop?.Engine ?? 0;
        if (_idle[engine].Calls.TryDequeue(out GateCall? call))
        {
            Interlocked.Decrement(ref _idle[engine].Count);
        }

        call ??= new GateCall(gate, engine, routes, this);
        call.Login = login;
        call.IsPart = isPart;
        call.Loop = loop;
        call.Memory = memory;
        return call;
    }

    private sealed class Idle
    {
        internal int Count;

        public ConcurrentQueue<GateCall> Calls { get; } = new();
    }
}
