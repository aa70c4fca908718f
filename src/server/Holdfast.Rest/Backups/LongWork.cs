using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Backup;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Listing;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Backups;

/// <summary>
/// Work that takes longer than a client or a proxy waits for an answer. What fails at once is an ordinary problem; later the answer is a line of JSON each second, and the last one has the
/// result, or <c>{"error":{…}}</c>. It ends when the client goes away.
/// </summary>
internal static class LongWork
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    /// <summary>Runs it and answers.</summary>
    public static async ValueTask<Problem?> AnswerAsync<T>(RestCall call, JsonTypeInfo<T> type, Func<IProgress<BackupProgress>, CancellationToken, Task<T>> work)
    {
        var progress = new Latest();
        Task<T> running = work(progress, call.Aborted);
        bool hasBegun = false;
        while (await Task.WhenAny(running, Task.Delay(Pace, CancellationToken.None)) != running)
        {
            if (!hasBegun)
            {
                hasBegun = true;
                Begin(call);
            }

            BackupProgress now = progress.Value;
            await WriteAsync(call, JsonSerializer.SerializeToUtf8Bytes(new ProgressBody(now.Doing, now.Done, now.Of, now.Unit), RestJson.Default.ProgressBody));
        }

        try
        {
            byte[] result = JsonSerializer.SerializeToUtf8Bytes(await running, type);
            if (!hasBegun)
            {
                Begin(call);
            }

            await WriteAsync(call, result);
            return null;
        }
        catch (Exception failure) when (ProblemOf(failure) is { } problem)
        {
            if (!hasBegun)
            {
                return problem;
            }

            await WriteAsync(call, DescribeLate(problem, isWrite: true));
            return null;
        }
    }

    /// <summary>What went wrong with backups; null for what is no fault of theirs.</summary>
    public static Problem? ProblemOf(Exception failure) => failure switch
    {
        IncompleteRestoreException { InnerException: { } cause } =>
            ProblemOf(cause)! with { Detail = failure.Message, Outcome = Api.Outcome.Unknown },
        NoBackupException => Problem.NotFound(failure.Message),
        DamagedBackupException => Problem.DamagedBackup(failure.Message),
        BackupStoreException => Problem.BackupPlace(failure.Message),
        BackupRefusedException refused => Problem.Of(refused.Fault),
        ChangesLostException => Problem.ChangesLost(failure.Message),
        _ => null,
    };

    /// <summary>Starts a response of JSON lines.</summary>
    public static void Begin(RestCall call)
    {
        call.Response.StatusCode = 200;
        call.Response.ContentType = ListingOutput.LinesType;
    }

    /// <summary>Sends a line.</summary>
    public static async Task WriteAsync(RestCall call, byte[] line)
    {
        call.Response.BodyWriter.Write(line);
        call.Response.BodyWriter.Write("\n"u8);
        await call.Response.BodyWriter.FlushAsync(call.Aborted);
    }

    /// <summary>The line for a problem that arose after the response began.</summary>
    public static byte[] DescribeLate(Problem problem, bool isWrite)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Answers.JsonOptions))
        {
            json.WriteStartObject();
            json.WritePropertyName("error"u8);
            problem.Write(json, isWrite);
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private sealed class Latest : IProgress<BackupProgress>
    {
        private volatile BackupProgress _value = new("starting", 0, null, "files");

        public BackupProgress Value => _value;

        public void Report(BackupProgress value) => _value = value;
    }
}
