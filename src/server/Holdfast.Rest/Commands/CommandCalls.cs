using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Bulk;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Commands;

/// <summary>Commands of the Redis protocol over HTTP, in the shapes of <c>@upstash/redis</c>. Thread-safe.</summary>
internal sealed class CommandCalls(CommandPort? port)
{
    /// <summary>The media type of replies in RESP2, which keeps the types that JSON loses.</summary>
    public const string RespMediaType = "application/x-resp";

    /// <summary>The parameter that names the database in which the commands run.</summary>
    public const string DatabaseParameter = "database";

    /// <summary><c>POST /v1/command</c>: one command. Answers and returns null, or returns why not.</summary>
    public async ValueTask<Problem?> CommandAsync(RestCall call)
    {
        (Problem? refusal, _, ReadOnlyMemory<byte> replies) = await CarryOutAsync(call, isList: false, isTransaction: false);
        if (refusal is not null || replies.IsEmpty)
        {
            return refusal;
        }

        if (CommandProblem.Of(replies.Span) is { } failure)
        {
            return failure;
        }

        if (await TryWriteRespAsync(call, replies))
        {
            return null;
        }

        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Answers.JsonOptions))
        {
            ReplyJson.Write(json, replies.Span, IsForBase64(call));
        }

        call.Response.ContentType = Answers.Json;
        await call.Response.WriteBytesAsync(buffer.WrittenMemory);
        return null;
    }

    /// <summary><c>POST /v1/command/pipeline</c>: several, each for itself.</summary>
    public async ValueTask<Problem?> PipelineAsync(RestCall call)
    {
        (Problem? refusal, int count, ReadOnlyMemory<byte> replies) = await CarryOutAsync(call, isList: true, isTransaction: false);
        if (refusal is null && !replies.IsEmpty && !await TryWriteRespAsync(call, replies))
        {
            await AnswerAsync(call, new ReplyCursor(replies), count, replies.Length);
        }

        return refusal;
    }

    /// <summary><c>POST /v1/command/multi-exec</c>: several as one change.</summary>
    public async ValueTask<Problem?> TransactionAsync(RestCall call)
    {
        (Problem? refusal, int count, ReadOnlyMemory<byte> replies) = await CarryOutAsync(call, isList: true, isTransaction: true);
        if (refusal is not null || replies.IsEmpty)
        {
            return refusal;
        }

        // One command that is refused ends all of them, and EXEC would only say that there was one.
        var reader = new ReplyCursor(replies);
        for (int i = -1; i < count && !reader.IsAtEnd; i++)
        {
            if (CommandProblem.Of(reader.Take().Span) is { } failure)
            {
                return i < 0 ? failure : failure.At("", i);
            }
        }

        if (reader.IsAtEnd)
        {
            return Problem.Of(FaultCode.Overloaded, "The request ended before its transaction was executed.");
        }

        if (CommandProblem.Of(reader.Rest) is { } discarded)
        {
            return discarded;
        }

        if (!await TryWriteRespAsync(call, replies[^reader.Rest.Length..]))
        {
            await AnswerAsync(call, reader, reader.Enter(), replies.Length);
        }

        return null;
    }

    /// <summary>Sends the replies unchanged if the caller prefers RESP to JSON.</summary>
    private static async ValueTask<bool> TryWriteRespAsync(RestCall call, ReadOnlyMemory<byte> replies)
    {
        if (!Accepted.Prefers(call.Http.Request.Headers.Accept, RespMediaType, over: Answers.Json))
        {
            return false;
        }

        call.Response.ContentType = RespMediaType;
        await call.Response.WriteBytesAsync(replies);
        return true;
    }

    private static bool IsForBase64(RestCall call) =>
        string.Equals(call.Http.Request.Headers["Upstash-Encoding"], EncodedBytes.InBase64, StringComparison.OrdinalIgnoreCase);

    /// <summary>Answers with as many replies as there were commands.</summary>
    private static async ValueTask AnswerAsync(RestCall call, ReplyCursor reader, int count, int bytes)
    {
        using var output = new BulkOutput(call);
        bool inBase64 = IsForBase64(call);
        long maxBytes = Math.Min(Limits.MaxSmallReplyBytes, call.Memory.Budget.MaxReplyBytes);
        for (int i = 0; i < count; i++)
        {
            if (reader.IsAtEnd)
            {
                ReplyJson.WriteFailed(output.Json, bytes < maxBytes
                    ? "ERR not-applied: the request ended before this command was executed"
                    : $"ERR not-applied: the replies to the earlier commands exceed the limit of {maxBytes} bytes");
            }
            else
            {
                ReplyJson.Write(output.Json, reader.Take().Span, inBase64);
            }

            await output.SendAsync();
        }

        await output.EndAsync();
    }

    private async ValueTask<(Problem? Refusal, int Count, ReadOnlyMemory<byte> Replies)> CarryOutAsync(RestCall call, bool isList, bool isTransaction)
    {
        if (port is null)
        {
            return (Problem.Of(FaultCode.Unsupported, "This node does not accept Redis commands over HTTP."), 0, default);
        }

        if (ReadOptions(call, out int database, out uint timeoutMs) is { } invalid)
        {
            return (invalid, 0, default);
        }

        (Problem? malformed, CommandsBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.CommandsBody);
        if (body is null || body.IsList != isList)
        {
            return (malformed ?? Problem.Of(FaultCode.BadRequest, isList
                ? "The body must be a list of commands, such as [[\"GET\",\"a\"]]."
                : "The body must be one command, such as [\"GET\",\"a\"]. "
                    + "Send lists of commands to 'pipeline' or 'multi-exec'."), 0, default);
        }

        try
        {
            ReadOnlyMemory<byte> replies = await port(call.Login, body.Bytes, database, isTransaction, timeoutMs, call.Aborted);
            call.Memory.Hold(replies.Length);
            Problem? refusal = database == 0 ? null : TakeSelectReply(ref replies);
            return (refusal, body.Count, replies);
        }
        catch (OperationCanceledException) when (!call.Aborted.IsCancellationRequested)
        {
            // Nobody knows what became of it, and a connection that is cut says so.
            call.Http.Abort();
            return default;
        }
    }

    /// <summary>Removes the reply of the SELECT that preceded the commands, and returns its error if it failed.</summary>
    private static Problem? TakeSelectReply(ref ReadOnlyMemory<byte> replies)
    {
        var reader = new ReplyCursor(replies);
        Problem? refusal = reader.IsAtEnd ? null : CommandProblem.Of(reader.Take().Span);
        replies = replies[^reader.Rest.Length..];
        return refusal ?? (replies.IsEmpty ? Problem.Of(FaultCode.Overloaded, "The request ended before its commands ran.") : null);
    }

    private static Problem? ReadDatabase(RestCall call, out int database) =>
        int.TryParse(call.Query.Text(DatabaseParameter) ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out database)
        && database < KeyDatabase.Count
            ? null
            : Problem.Of(FaultCode.BadRequest, $"'{DatabaseParameter}' must be an integer from 0 to {KeyDatabase.Count - 1}.");

    private static Problem? ReadOptions(RestCall call, out int database, out uint timeoutMs)
    {
        (database, timeoutMs) = (0, 0);
        return call.Query.Check(DatabaseParameter)
            ?? ReadDatabase(call, out database)
            ?? CallOptions.RefuseCondition(call)
            ?? (call.Http.Request.Headers.ContainsKey("Idempotency-Key") ? Problem.Of(FaultCode.BadRequest,
                "Idempotency-Key is not supported for Redis commands.") : null)
            ?? CallOptions.ReadTimeout(call, out timeoutMs);
    }
}
