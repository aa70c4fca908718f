using System.Buffers;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Conditions;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.KeyValue;

/// <summary>The reads of one key. Each handler answers and returns null, or returns why not. Thread-safe.</summary>
internal sealed class KeyReads(GateCallPool calls)
{
    private const string ValueType = "application/octet-stream";

    /// <summary><c>GET</c> and <c>HEAD /v1/kv/{key}</c>: the value as raw bytes, or the pair as JSON.</summary>
    public async ValueTask<Problem?> GetAsync(RestCall call)
    {
        if (KeyQuestion.OfRead(call, out KeyQuestion question) is { } refusal)
        {
            return refusal;
        }

        if (ReadCondition.Read(call, out ReadCondition condition) is { } badCondition)
        {
            return badCondition;
        }

        // The length of the JSON depends on the value, that of the raw value does not.
        bool asJson = Accepted.Prefers(call.Http.Request.Headers.Accept, Answers.Json, over: ValueType);
        ValueRange? range = asJson || call.IsHead ? null : ValueRange.Read(call);
        using GateCall gateCall = calls.Rent(call);
        if (range is not null)
        {
            if (await question.AskAsync(call, gateCall, Operation.Query, range.ToCall(question.Key)) is { } partProblem)
            {
                return partProblem;
            }

            range = range.IsOf(gateCall.Reply) ? range : null;
        }

        if (range is null && await question.AskAsync(call, gateCall, call.IsHead && !asJson ? Operation.Measure : Operation.Get) is { } problem)
        {
            return problem;
        }

        if (!gateCall.Reply.Flags.HasFlag(ReplyFlags.Found))
        {
            return Problem.NotFound("There is no such key.");
        }

        if (call.IsHead && !asJson && !gateCall.Payload.IsEmpty)
        {
            // A measure names types but that of strings.
            return Problem.Of(FaultCode.WrongType, "The key does not hold a string.");
        }

        if (condition.Check(gateCall.Reply.Revision) is { } unmet)
        {
            return unmet;
        }

        string tag = NameEntity(call, gateCall.Reply, asJson);
        if (condition.HasAlready(tag))
        {
            call.Response.StatusCode = StatusCodes.Status304NotModified;
            return null;
        }

        if (range is not null)
        {
            return await AnswerRangeAsync(call, gateCall, range);
        }

        await (asJson ? AnswerJson(call, question.Key, gateCall.Reply) : AnswerValueAsync(call, gateCall));
        return null;
    }

    /// <summary>Tells in headers what the answer is; gives its tag.</summary>
    private static string NameEntity(RestCall call, in Reply reply, bool asJson)
    {
        string tag = asJson ? EntityTag.OfJson(reply) : EntityTag.Of(reply.Revision);
        call.NameRevision(reply.Revision, tag);
        call.Response.Headers.Vary = "Accept";
        if (reply.TimeToLiveMs > 0)
        {
            call.Response.Headers["Holdfast-Ttl"] = reply.TimeToLiveMs.ToString();
        }

        return tag;
    }

    private static void NameValue(RestCall call)
    {
        // Whatever a value holds, a browser neither runs nor renders it.
        call.Response.ContentType = ValueType;
        call.Response.Headers.ContentSecurityPolicy = "sandbox";
        call.Response.Headers.AcceptRanges = ValueRange.Unit;
    }

    private static async ValueTask<Problem?> AnswerRangeAsync(RestCall call, GateCall gateCall, ValueRange range)
    {
        NameValue(call);
        long size = gateCall.Reply.Number;
        if (range.StartIn(size) is not { } first)
        {
            call.Response.Headers.ContentRange = $"{ValueRange.Unit} */{size}";
            return Problem.RangeNotSatisfiable($"The range is outside the value, which has {size} bytes.");
        }

        ReadOnlyMemory<byte> part = PartOf(gateCall);
        if (!part.IsEmpty)
        {
            call.Response.StatusCode = StatusCodes.Status206PartialContent;
            call.Response.Headers.ContentRange = $"{ValueRange.Unit} {first}-{first + part.Length - 1}/{size}";
        }

        await call.Response.WriteBytesAsync(part);
        return null;
    }

    private static ReadOnlyMemory<byte> PartOf(GateCall gateCall)
    {
        var result = new ResultReader(gateCall.Payload.Span);
        Invariant.Require(result.TryRead(out ResultNode part), "a part of a value is bytes");
        return gateCall.Payload[^part.Bytes.Length..];
    }

    private static Task AnswerValueAsync(RestCall call, GateCall gateCall)
    {
        NameValue(call);
        if (!call.IsHead)
        {
            return call.Response.WriteBytesAsync(gateCall.Payload);
        }

        call.Response.ContentLength = gateCall.Reply.Number;
        return Task.CompletedTask;
    }

    private static Task AnswerJson(RestCall call, byte[] key, in Reply reply)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Answers.JsonOptions))
        {
            var item = new PageItem { Key = key, Value = reply.Payload, Revision = reply.Revision, TimeToLiveMs = reply.TimeToLiveMs };
            PairJson.Write(json, item, ShownValue.Whole);
        }

        call.Memory.Hold(buffer.WrittenCount);
        call.Response.ContentType = Answers.Json;
        return call.Response.WriteBytesAsync(buffer.WrittenMemory);
    }
}
