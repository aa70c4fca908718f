using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Commands;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Watching;

namespace Holdfast.Rest.Streaming;

/// <summary>
/// Turns the RESP2 output of a subscriber or monitor into server-sent events. The response starts only after all confirmations, so that a
/// refused command is still an HTTP error.
/// </summary>
internal sealed class StreamOutput(RestCall call, int confirmations)
{
    private int _unconfirmed = confirmations;
    private bool _isFlushing;

    /// <summary>Why a command was refused; null unless one was.</summary>
    public Problem? Refusal { get; private set; }

    private PipeWriter Body => call.Response.BodyWriter;

    /// <summary>Sends the events for whole replies, or a comment for none, and waits until the client's socket takes more.</summary>
    /// <exception cref="OperationCanceledException">Canceled, or a command was refused.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> replies, CancellationToken cancellation)
    {
        // Checked before the flush, because only a flush that is canceled means that the client has stopped reading.
        cancellation.ThrowIfCancellationRequested();
        Write(replies.Span);
        if (_unconfirmed == 0)
        {
            _isFlushing = true;
            await Body.FlushAsync(cancellation);
            _isFlushing = false;
        }
    }

    /// <summary>Ends the response with the reason. If the response has not started, returns the problem to reply with instead.</summary>
    public Problem? End(DisconnectReason reason)
    {
        if (_unconfirmed > 0)
        {
            return reason switch
            {
                DisconnectReason.Shutdown => Problem.Stopping,
                DisconnectReason.InternalError => Problem.InternalError,
                _ => Problem.Of(FaultCode.Overloaded, "The stream was closed before it started."),
            };
        }

        if (_isFlushing)
        {
            // The client has stopped reading, so it can't be sent the reason.
            call.Http.Abort();
            return null;
        }

        using Utf8JsonWriter json = BeginEvent("end"u8);
        json.WriteString("reason"u8, reason switch
        {
            DisconnectReason.AccessRevoked => "access-revoked",
            DisconnectReason.SlowSubscriber => "too-slow",
            DisconnectReason.MessagesLost => "messages-lost",
            DisconnectReason.Killed => "killed",
            DisconnectReason.Shutdown => "stopping",
            _ => "internal-error",
        });
        EndEvent(json);
        return null;
    }

    private void Write(ReadOnlySpan<byte> replies)
    {
        if (replies.IsEmpty && _unconfirmed == 0)
        {
            Body.Write(EventText.Comment.Span);
        }

        for (var reader = new RespReader(replies); !reader.Remaining.IsEmpty;)
        {
            Refusal = CommandProblem.Of(reader.Remaining);
            if (Refusal is not null)
            {
                throw new OperationCanceledException();
            }

            RespToken first = reader.Read();
            if (first.Type == RespType.Array)
            {
                WritePush(ref reader);
            }
            else if (_unconfirmed > 0)
            {
                Confirm();
            }
            else
            {
                using Utf8JsonWriter json = BeginEvent("command"u8);
                MonitorLine.Write(json, first.Value);
                EndEvent(json);
            }
        }
    }

    private void WritePush(ref RespReader reader)
    {
        ReadOnlySpan<byte> kind = reader.Read().Value;
        bool hasPattern = kind.SequenceEqual("pmessage"u8);
        ReadOnlySpan<byte> pattern = hasPattern ? reader.Read().Value : default;
        ReadOnlySpan<byte> channel = reader.Read().Value;
        ReadOnlySpan<byte> message = reader.Read().Value;
        if (kind.EndsWith("subscribe"u8))
        {
            Confirm();
        }
        else if (_unconfirmed == 0)
        {
            using Utf8JsonWriter json = BeginEvent("message"u8);
            PairJson.WriteKey(json, "channel", "channel_encoding", channel);
            if (hasPattern)
            {
                PairJson.WriteKey(json, "pattern", "pattern_encoding", pattern);
            }
            else if (kind.SequenceEqual("smessage"u8))
            {
                json.WriteBoolean("shard"u8, true);
            }

            PairJson.WriteValue(json, message);
            EndEvent(json);
        }
    }

    private void Confirm()
    {
        if (--_unconfirmed == 0)
        {
            call.BeginEventStream();
            Body.Write("event: ready\ndata: {}\n\n"u8);
        }
    }

    private Utf8JsonWriter BeginEvent(ReadOnlySpan<byte> name)
    {
        Body.Write("event: "u8);
        Body.Write(name);
        Body.Write("\ndata: "u8);
        var json = new Utf8JsonWriter(Body, Answers.JsonOptions);
        json.WriteStartObject();
        return json;
    }

    private void EndEvent(Utf8JsonWriter json)
    {
        json.WriteEndObject();
        json.Flush();
        Body.Write("\n\n"u8);
    }
}
