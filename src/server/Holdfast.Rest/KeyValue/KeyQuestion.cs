using System.Diagnostics;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Conditions;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Idempotency;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.KeyValue;

/// <summary>What every call on one key says: the key, how, on what condition, until when, and under what name.</summary>
internal readonly record struct KeyQuestion(byte[] Key, uint TimeoutMs)
{
    /// <summary>On what condition it writes.</summary>
    public WriteCondition Condition { get; init; }

    /// <summary>How fresh a read must be.</summary>
    public ReadConsistency Consistency { get; init; }

    /// <summary>When the key is to expire.</summary>
    public Expiry Expiry { get; init; }

    /// <summary>What the client calls the write by.</summary>
    public IdempotencyKey Idempotency { get; init; }

    /// <summary>Reads a call that reads a key.</summary>
    public static Problem? OfRead(RestCall call, out KeyQuestion question)
    {
        question = default;
        if (ReadKey(call, ["key", QueryParameters.KeyEncoding, .. ReadConsistency.Parameters], out byte[] key) is { } badKey)
        {
            return badKey;
        }

        if (ReadCallOptions.Read(call, out ReadCallOptions options) is { } badOptions)
        {
            return badOptions;
        }

        question = new KeyQuestion(key, options.TimeoutMs) { Consistency = options.Consistency };
        return null;
    }

    /// <summary>Reads a call that writes a key and whose query may have the parameters <paramref name="known"/>.</summary>
    public static Problem? OfWrite(RestCall call, ReadOnlySpan<string> known, out KeyQuestion question)
    {
        question = default;
        if (ReadKey(call, known, out byte[] key) is { } badKey)
        {
            return badKey;
        }

        if (WriteCondition.Read(call, out WriteCondition condition) is { } badCondition)
        {
            return badCondition;
        }

        if (WriteCallOptions.Read(call, out WriteCallOptions options, inSteps: condition.Holds is not null) is { } badOptions)
        {
            return badOptions;
        }

        question = new KeyQuestion(key, options.TimeoutMs) { Condition = condition, Idempotency = options.Idempotency };
        return null;
    }

    /// <summary>Asks it; null when the reply that <paramref name="gateCall"/> then holds is no fault.</summary>
    public ValueTask<Problem?> AskAsync(
        RestCall call, GateCall gateCall, Operation operation, ReadOnlyMemory<byte> value = default, long argument = 0) =>
        Condition.Holds is null
            ? AskOnceAsync(call, gateCall, operation, value, argument)
            : AskInStepsAsync(call, gateCall, operation, value, argument);

    /// <summary>
    /// The first step never takes effect and tells the key's revision; each further one takes effect if the key still has the revision that the last one
    /// told. With an idempotency key each has a token of its own, so that a call that is sent again takes the same steps.
    /// </summary>
    private async ValueTask<Problem?> AskInStepsAsync(
        RestCall call, GateCall gateCall, Operation operation, ReadOnlyMemory<byte> value, long argument)
    {
        long started = Stopwatch.GetTimestamp();
        KeyQuestion step = this;
        for (int number = 1; ; number++)
        {
            step = step with { Idempotency = Idempotency.OfStep(number) };
            Problem? problem = await step.AskOnceAsync(call, gateCall, operation, value, argument);
            Revision actual = gateCall.Reply.Revision;
            if (gateCall.Reply.Fault != FaultCode.ConditionFailed || !Condition.Holds!(actual))
            {
                return problem;
            }

            if (Stopwatch.GetElapsedTime(started).TotalMilliseconds > (TimeoutMs == 0 ? Limits.DefaultTimeoutMs : TimeoutMs))
            {
                return Problem.Of(FaultCode.Timeout,
                    "The conditional write failed because the key changed during every attempt. Retry the request.");
            }

            step = step with { Condition = WriteCondition.Of(actual) };
        }
    }

    private ValueTask<Problem?> AskOnceAsync(
        RestCall call, GateCall gateCall, Operation operation, ReadOnlyMemory<byte> value, long argument)
    {
        var request = new Request
        {
            Operation = operation,
            Flags = Condition.Flags,
            TimeoutMs = TimeoutMs,
            Revision = Condition.Revision,
            Argument = argument,
            Key = Key,
            Value = value.Span,
            Expiry = Expiry,
        };
        Consistency.Mark(ref request);
        Idempotency.Mark(ref request);
        return CompleteAsync(call, gateCall, gateCall.SendAsync(request, call.Aborted));
    }

    private static async ValueTask<Problem?> CompleteAsync(RestCall call, GateCall gateCall, ValueTask sent)
    {
        await sent;
        call.NameServer(gateCall);
        Reply reply = gateCall.Reply;
        return reply.Fault == FaultCode.None ? null : Problem.Of(reply.ToFault());
    }

    /// <summary>Reads the key of a call whose query may have the parameters <paramref name="known"/>.</summary>
    public static Problem? ReadKey(RestCall call, ReadOnlySpan<string> known, out byte[] key)
    {
        key = [];
        if (call.Query.Check(known) is { } unknown)
        {
            return unknown;
        }

        if (Paths.FindKey(call.Target.Path) is not { } start)
        {
            return KeyInTarget.FromQuery(call.Query, out key);
        }

        return call.Query.Has("key")
            ? Problem.Of(FaultCode.BadRequest, "Specify the key in the path or as ?key=, not both.")
            : KeyInTarget.FromPath(call.Target.Path.AsSpan(start), call.Query.KeysAreBase64, out key);
    }
}
