using System.Diagnostics;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Locks;

/// <summary>Locks. Each handler answers and returns null, or returns why not. Thread-safe.</summary>
/// <param name="calls">Asks the store.</param>
/// <param name="stopping">Cancelled when the node begins to stop, which waits for its answers to end.</param>
internal sealed class LockCalls(GateCallPool calls, CancellationToken stopping)
{
    /// <summary>How long to rest where a partition has no leader.</summary>
    private const int PauseMs = 100;

    /// <summary><c>GET /v1/locks/{key}</c>: who has it.</summary>
    public async ValueTask<Problem?> ShowAsync(RestCall call)
    {
        if (KeyQuestion.OfRead(call, out KeyQuestion question) is { } refusal)
        {
            return refusal;
        }

        using GateCall gateCall = calls.Rent(call.Login);
        if (await question.AskAsync(call, gateCall, Operation.Get) is { } problem && gateCall.Reply.Fault != FaultCode.WrongType)
        {
            return problem;
        }

        Reply reply = gateCall.Reply;
        if (reply.Fault == FaultCode.None && (reply.Flags & ReplyFlags.Found) == ReplyFlags.None)
        {
            return Problem.NotFound("The lock is not held.");
        }

        bool isLock = LockValue.TryRead(reply.Payload, out LockValue held);
        LockBody body = new(isLock ? held.Token.Value : null, isLock ? LockHolder.NameOf(held.Holder) : null, reply.TimeToLiveMs == 0 ? null : reply.TimeToLiveMs);
        await call.Response.WriteJsonAsync(StatusCodes.Status200OK, body, RestJson.Readable.LockBody);
        return null;
    }

    /// <summary><c>POST /v1/locks/{key}</c>: gets it, once it is free.</summary>
    public async ValueTask<Problem?> AcquireAsync(RestCall call)
    {
        if (LockQuestion.OfAcquire(call, out LockQuestion question) is { } refusal)
        {
            return refusal;
        }

        var attempt = new LockAttempt(question.Key, question.Owner, question.TtlMs, question.Id, question.IsRepeated);
        if (await AcquireAsync(call, question, attempt) is { } problem)
        {
            return problem;
        }

        // A caller with an Idempotency-Key may already have the same token from a retry, so its lock stays until the TTL ends.
        if (call.Aborted.IsCancellationRequested && !question.IsRepeated)
        {
            // The caller has left, and its lock would block all others until the TTL ends.
            await TellAsync(call, question, new LockStep(Operation.Call, LockCall.Unlock(question.Key, attempt.Token)));
            call.Aborted.ThrowIfCancellationRequested();
        }

        await call.Response.WriteJsonAsync(StatusCodes.Status200OK, new HeldLockBody(attempt.Token.Value, question.TtlMs), RestJson.Default.HeldLockBody);
        return null;
    }

    /// <summary><c>PUT /v1/locks/{key}?token=N</c>: keeps it for longer.</summary>
    public async ValueTask<Problem?> RenewAsync(RestCall call)
    {
        if (LockQuestion.OfHolder(call, renews: true, out LockQuestion question) is { } refusal)
        {
            return refusal;
        }

        using GateCall gateCall = calls.Rent(call.Login);
        if (await AskAsync(call, gateCall, question, new LockStep(Operation.Call, LockCall.Renew(question.Key, question.Token, question.TtlMs)), call.Aborted) is { } problem)
        {
            return problem;
        }

        if (!LockCall.TryRead(gateCall.Reply.Payload, out LockValue held))
        {
            return Problem.LockLost(question.Token, held.Token, LockHolder.NameOf(held.Holder));
        }

        await call.Response.WriteJsonAsync(StatusCodes.Status200OK, new HeldLockBody(question.Token.Value, question.TtlMs), RestJson.Default.HeldLockBody);
        return null;
    }

    /// <summary><c>DELETE /v1/locks/{key}?token=N</c>: gives it up.</summary>
    public async ValueTask<Problem?> ReleaseAsync(RestCall call)
    {
        if (LockQuestion.OfHolder(call, renews: false, out LockQuestion question) is { } refusal)
        {
            return refusal;
        }

        using GateCall gateCall = calls.Rent(call.Login);
        if (await AskAsync(call, gateCall, question, new LockStep(Operation.Call, LockCall.Unlock(question.Key, question.Token)), call.Aborted) is { } problem)
        {
            return problem;
        }

        bool released = LockCall.TryRead(gateCall.Reply.Payload, out _);
        await call.Response.WriteJsonAsync(StatusCodes.Status200OK, new ReleasedLockBody(released), RestJson.Default.ReleasedLockBody);
        return null;
    }

    private async ValueTask<Problem?> AcquireAsync(RestCall call, LockQuestion question, LockAttempt attempt)
    {
        long began = Stopwatch.GetTimestamp();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, stopping);
        using GateCall gateCall = calls.Rent(call.Login);
        try
        {
            while (attempt.Token == Revision.None)
            {
                if (attempt.IsOver)
                {
                    return Problem.LockHeld(attempt.HeldToken, attempt.HeldBy);
                }

                call.Aborted.ThrowIfCancellationRequested();
                long leftMs = question.WaitMs - (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds;
                LockStep step = attempt.Next(leftMs);

                // Whether the lock was taken has to be known, so that one that nobody wants any more is given up.
                Problem? problem = await AskAsync(call, gateCall, question, step, step.Operation == Operation.AwaitAbsence ? ended.Token : CancellationToken.None);
                Reply reply = gateCall.Reply;
                if (problem is null || reply.Fault == FaultCode.WrongType)
                {
                    attempt.Take(step.Operation, reply.Flags, reply.Number, reply.Payload);
                }
                else if (leftMs <= 0 || !reply.Fault.Row().IsPassing || ended.IsCancellationRequested)
                {
                    return problem;
                }
                else
                {
                    await Task.Delay(Math.Max(PauseMs, (int)Math.Min(reply.RetryAfterMs, leftMs)), ended.Token);
                }
            }

            return null;
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            await TellAsync(call, question, attempt.Leave());
            call.Aborted.ThrowIfCancellationRequested();
            return Problem.Of(FaultCode.Stopping, "The node is stopping.");
        }
    }

    // Asks what nobody waits for.
    private async ValueTask TellAsync(RestCall call, LockQuestion question, LockStep step)
    {
        using GateCall gateCall = calls.Rent(call.Login);
        await SendAsync(gateCall, question, step, CancellationToken.None);
    }

    private static async ValueTask<Problem?> AskAsync(RestCall call, GateCall gateCall, LockQuestion question, LockStep step, CancellationToken cancellation)
    {
        await SendAsync(gateCall, question, step, cancellation);
        call.NameServer(gateCall);
        return gateCall.Reply.Fault == FaultCode.None ? null : Problem.Of(gateCall.Reply.ToFault());
    }

    private static ValueTask SendAsync(GateCall gateCall, LockQuestion question, LockStep step, CancellationToken cancellation)
    {
        // What waits has time enough, whatever the others have.
        uint timeoutMs = step.Operation == Operation.AwaitAbsence ? 0 : question.TimeoutMs;
        return gateCall.SendAsync(new Request { Operation = step.Operation, Key = question.Key, Value = step.Value, Argument = step.Argument, TimeoutMs = timeoutMs }, cancellation);
    }
}
