using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Problems;

/// <summary>Why a call failed, as users see it: <c>application/problem+json</c> (RFC 9457).</summary>
internal sealed record Problem(int Status, string Code, string Detail)
{
    /// <summary>Whether the call took effect; null means that it did not, which only the errors of writes say.</summary>
    public Outcome? Outcome { get; init; }

    /// <summary>For a failed condition the key's actual revision, <see cref="Revision.None"/> when it is absent; else null.</summary>
    public Revision? Revision { get; init; }

    /// <summary>Of a call with several operations or keys, the one that is at fault, from 0; null when none is alone.</summary>
    public long? Index { get; init; }

    /// <summary>Of a lock that somebody else has, its token; null where nobody has it, or the key holds something else.</summary>
    public Revision? Token { get; init; }

    /// <summary>Who has that lock.</summary>
    public string? Owner { get; init; }

    /// <summary>When a retry makes sense, in ms; null when it does not.</summary>
    public uint? RetryAfterMs { get; init; }

    /// <summary>The methods that a resource has, when the call used another.</summary>
    public string? Allow { get; init; }

    /// <summary>What a node waits for before it is ready.</summary>
    public string? WaitingFor { get; init; }

    /// <summary>What clients of Redis over HTTP are told, who know no problems; else null.</summary>
    public string? Error { get; init; }

    /// <summary>Every code that there is, with its status: those of the store, and those that only calls have.</summary>
    public static IEnumerable<(int Status, string Code)> Kinds =>
    [
        .. Enum.GetValues<FaultCode>().Where(static code => code != FaultCode.None).Select(static code => (code.Row().HttpStatus, code.Name())),

        // A full node is not ready either.
        (503, FaultCode.DiskFull.Name()), (503, FaultCode.MemoryFull.Name()),
        .. ((Problem[])[InternalError, BackupPlace(""), DamagedBackup(""), ChangesLost(""), InvalidTimeToLive(""), UnsupportedMedia(""), RangeNotSatisfiable(""), NotCancellable(""), LockHeld(default, ""), LockLost(default, default, ""), MethodNotAllowed("")]).Select(static problem => (problem.Status, problem.Code)),
    ];

    /// <summary>A problem that the front end itself finds, before anything was asked of the store.</summary>
    public static Problem Of(FaultCode code, string detail) => new(code.Row().HttpStatus, code.Name(), detail)
    {
        RetryAfterMs = IsRetried(code) ? 0 : null,
    };

    /// <summary>A fault as the store told it.</summary>
    public static Problem Of(in Fault fault) => Of(fault.Code, fault.Detail) with
    {
        Outcome = fault.Outcome,
        Revision = fault.Code == FaultCode.ConditionFailed ? fault.Revision : null,
        RetryAfterMs = IsRetried(fault.Code) ? fault.RetryAfterMs : null,
    };

    /// <summary>The server met an unexpected exception.</summary>
    public static Problem InternalError =>
        new(500, "internal-error", "An internal error occurred; see the server's log.") { Outcome = Api.Outcome.Unknown };

    /// <summary>The place for backups can't be used.</summary>
    public static Problem BackupPlace(string detail) => new(502, "backup-place", detail);

    /// <summary>A backup is not whole.</summary>
    public static Problem DamagedBackup(string detail) => new(409, "damaged-backup", detail);

    /// <summary>Changes are missing that a backup needs.</summary>
    public static Problem ChangesLost(string detail) => new(409, "changes-lost", detail);

    /// <summary>The time to live is none.</summary>
    public static Problem InvalidTimeToLive(string detail) => new(400, "invalid-ttl", detail);

    /// <summary>The call goes against the rules for browsers.</summary>
    public static Problem Forbidden(string detail) => new(403, "forbidden", detail);

    /// <summary>The node takes no more requests.</summary>
    public static Problem Stopping => Of(FaultCode.Stopping, "The node is stopping.");

    /// <summary>The body is in a form that is not read.</summary>
    public static Problem UnsupportedMedia(string detail) => new(415, "unsupported-media-type", detail);

    /// <summary>The value ends before the part that was asked for.</summary>
    public static Problem RangeNotSatisfiable(string detail) => new(416, "range-not-satisfiable", detail);

    /// <summary>There is no such key, or no such resource.</summary>
    public static Problem NotFound(string detail) => new(404, "not-found", detail);

    /// <summary>Nothing is at a path. Clients of Redis over HTTP have some that are not there: for subscriptions.</summary>
    public static Problem Nowhere { get; } = NotFound("There is nothing at this path.") with { Error = "There is nothing at this path." };

    /// <summary>The operation can't be called off.</summary>
    public static Problem NotCancellable(string detail) => new(409, "not-cancellable", detail);

    /// <summary>Somebody else has the lock.</summary>
    public static Problem LockHeld(Revision token, string owner) => OfLock("lock-held", token, owner,
        "The key holds a value that is not a lock. The lock can't be acquired until the key is deleted or expires.");

    /// <summary>The lock isn't held with the token that was given.</summary>
    public static Problem LockLost(Revision given, Revision token, string owner) => OfLock("lock-lost", token, owner,
        $"The lock with token {given} is not held: it was released, or it expired before it was renewed.");

    /// <summary>The resource has other methods.</summary>
    public static Problem MethodNotAllowed(string allow) =>
        new(405, "method-not-allowed", $"This resource supports only these methods: {allow}.") { Allow = allow };

    /// <summary>The same problem as one of an operation or key: <paramref name="place"/> is what the body calls it.</summary>
    public Problem At(string place, int index) => this with { Detail = $"{place}[{index}]: {Detail}", Index = index };

    /// <summary>Writes the problem as one JSON object; <paramref name="isWrite"/>: with the outcome.</summary>
    public void Write(Utf8JsonWriter json, bool isWrite)
    {
        json.WriteStartObject();
        json.WriteString("type"u8, "urn:holdfast:" + Code);
        json.WriteString("title"u8, Title());
        json.WriteNumber("status"u8, Status);
        json.WriteString("detail"u8, Detail);
        json.WriteString("code"u8, Code);
        if (isWrite)
        {
            json.WriteString("outcome"u8, (Outcome ?? Api.Outcome.NotApplied).Name());
        }

        if (Revision == Primitives.Revision.None)
        {
            json.WriteNull("revision"u8);
        }
        else if (Revision is { } revision)
        {
            json.WriteNumber("revision"u8, revision.Value);
        }

        if (Index is { } index)
        {
            json.WriteNumber("index"u8, index);
        }

        if (Token is { } token)
        {
            json.WriteNumber("token"u8, token.Value);
            json.WriteString("owner"u8, Owner);
        }

        if (Error is not null)
        {
            json.WriteString("error"u8, Error);
        }

        if (WaitingFor is not null)
        {
            json.WriteString("waiting_for"u8, WaitingFor);
        }

        json.WriteEndObject();
    }

    /// <summary>Whether the answer says when to try again, as one with 503 or 429 does.</summary>
    private static bool IsRetried(FaultCode code) => code.Row() is { IsPassing: true, HttpStatus: 503 or 429 };

    private static Problem OfLock(string code, Revision token, string owner, string otherwise) => token == Primitives.Revision.None
        ? new(409, code, otherwise)
        : new(409, code, $"{(owner.Length == 0 ? "Another client" : $"'{owner}'")} holds the lock with token {token}.")
        {
            Token = token,
            Owner = owner,
        };

    private string Title() => char.ToUpperInvariant(Code[0]) + Code[1..].Replace('-', ' ');
}
