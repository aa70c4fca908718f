using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Users;

/// <summary>Shows, makes, changes and removes users. Thread-safe.</summary>
internal sealed class UserCalls(AccessControl access, GateCallPool calls, PasswordWork passwords)
{
    private const int NameSegment = 3;
    private const int SecretSegment = 5;
    private const string DryRun = "dry_run";
    private const string Force = "force";

    /// <summary><c>GET /v1/users</c>.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        var body = new UsersBody([.. access.Users.All.Select(user => UserViews.Describe(user, access))]);
        await call.Response.WriteJsonAsync(200, body, RestJson.Readable.UsersBody);
        return null;
    }

    /// <summary><c>GET /v1/users/NAME</c>.</summary>
    public ValueTask<Problem?> ShowAsync(RestCall call) => ShowAsync(call, NameIn(call, NameSegment));

    /// <summary><c>POST /v1/users</c>: a new user, with a secret that is shown this once.</summary>
    public async ValueTask<Problem?> AddAsync(RestCall call)
    {
        (Problem? malformed, NewUserBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.NewUserBody);
        if (body is null)
        {
            return malformed;
        }

        // Whoever makes a user wants it to be one, unless it says otherwise.
        body = body with { Enabled = body.Enabled ?? true };
        var secret = default(NewSecret);
        if (!body.NoSecret && NewSecret.Make(body.Secret, access.Clock.UnixMs, out secret) is { } badSecret)
        {
            return badSecret;
        }

        var change = new UserChange { Kind = UserChangeKind.Add, Name = body.Name, AddSecrets = body.NoSecret ? [] : [secret.Record] };
        Problem? problem = Read(call, body, ref change, out bool isDryRun);
        if (problem is null && isDryRun)
        {
            return await RehearseAsync(call, change);
        }

        problem ??= await ChangeAsync(call, change, body.Password);
        if (problem is not null || access.Users.Find(body.Name) is not { } user)
        {
            return problem ?? NoUser();
        }

        call.Response.Headers.Location = "/v1/users/" + UserPaths.Segment(body.Name);
        await call.Response.WriteJsonAsync(201, new MadeUserBody(UserViews.Describe(user, access), secret.Text), RestJson.Readable.MadeUserBody);
        return null;
    }

    /// <summary><c>PATCH /v1/users/NAME</c>.</summary>
    public async ValueTask<Problem?> UpdateAsync(RestCall call)
    {
        (Problem? malformed, UserChangeBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.UserChangeBody);
        if (body is null)
        {
            return malformed;
        }

        if (body == new UserChangeBody())
        {
            return Problem.Of(FaultCode.BadRequest,
                "The request changes nothing. Specify 'enabled', 'role', 'rules', 'limits' or 'password'.");
        }

        string name = NameIn(call, NameSegment);
        var change = new UserChange { Kind = UserChangeKind.Update, Name = name };
        return Read(call, body, ref change, out bool isDryRun) is { } problem ? problem
            : isDryRun ? await RehearseAsync(call, change)
            : await ChangeAsync(call, change, body.Password) ?? await ShowAsync(call, name);
    }

    /// <summary><c>DELETE /v1/users/NAME</c>.</summary>
    public async ValueTask<Problem?> RemoveAsync(RestCall call) =>
        await SendAsync(call, new UserChange { Kind = UserChangeKind.Remove, Name = NameIn(call, NameSegment) }) ?? await AnswerRemovedAsync(call);

    /// <summary><c>POST /v1/users/NAME/secrets</c>: one more secret, or another one in the place of that name.</summary>
    public async ValueTask<Problem?> AddSecretAsync(RestCall call)
    {
        (Problem? malformed, NewSecretBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.NewSecretBody);
        var secret = default(NewSecret);
        if ((malformed ?? NewSecret.Make(body, access.Clock.UnixMs, out secret)) is { } problem)
        {
            return problem;
        }

        var change = new UserChange { Kind = UserChangeKind.Update, Name = NameIn(call, NameSegment), AddSecrets = [secret.Record] };
        if (await SendAsync(call, change) is { } refusal)
        {
            return refusal;
        }

        var answer = new MadeSecretBody(secret.Record.Name, secret.Text, UserViews.Instant(secret.Record.EndsMs));
        await call.Response.WriteJsonAsync(201, answer, RestJson.Default.MadeSecretBody);
        return null;
    }

    /// <summary><c>DELETE /v1/users/NAME/secrets/SECRET</c>.</summary>
    public async ValueTask<Problem?> RemoveSecretAsync(RestCall call)
    {
        string name = NameIn(call, NameSegment);
        string secret = NameIn(call, SecretSegment);
        if (access.Users.Find(name) is { } user && user.Secrets.All(known => known.Name != secret))
        {
            return Problem.NotFound("The user has no such secret.");
        }

        var change = new UserChange { Kind = UserChangeKind.Update, Name = name, RemoveSecrets = [secret] };
        return await SendAsync(call, change) ?? await AnswerRemovedAsync(call);
    }

    /// <summary><c>DELETE /v1/sessions</c>: ends the sessions of all browsers, by replacing the key that signs them.</summary>
    public async ValueTask<Problem?> EndSessionsAsync(RestCall call)
    {
        if ((call.Query.Check() ?? await SendAsync(call, new UserChange { Kind = UserChangeKind.EndSessions, Name = "" })) is { } problem)
        {
            return problem;
        }

        await call.Response.WriteJsonAsync(200, new EndedSessionsBody(Ended: true), RestJson.Default.EndedSessionsBody);
        return null;
    }

    private static Problem NoUser() => Problem.NotFound("There is no such user.");

    /// <summary>A name that stands in the path, where it is percent-encoded; one that can't be read is that of nobody.</summary>
    private static string NameIn(RestCall call, int segment) =>
        PercentEncoding.TryDecode(call.Target.Path.Split('/')[segment], isQuery: false, out byte[]? name)
            ? UserPaths.Name(Encoding.UTF8.GetString(name))
            : "";

    private static async ValueTask<Problem?> AnswerRemovedAsync(RestCall call)
    {
        await call.Response.WriteJsonAsync(200, new ClearBody(1), RestJson.Default.ClearBody);
        return null;
    }

    private async ValueTask<Problem?> ShowAsync(RestCall call, string name)
    {
        if (access.Users.Find(name) is not { } user)
        {
            return NoUser();
        }

        await call.Response.WriteJsonAsync(200, UserViews.Describe(user, access), RestJson.Readable.UserBody);
        return null;
    }

    /// <summary>Makes a change of what a body says. Gives whether it is only to be shown what would become of the user.</summary>
    private static Problem? Read(RestCall call, UserChangeBody body, ref UserChange change, out bool isDryRun)
    {
        isDryRun = false;
        bool force = false;
        IReadOnlyList<string> rules = [];
        Problem? problem = call.Query.Check(DryRun, Force) ?? call.Query.ReadFlag(DryRun, out isDryRun)
            ?? call.Query.ReadFlag(Force, out force) ?? UserRules.Read(body, out rules);
        change = change with { Rules = rules, Limits = body.Limits, Force = force };
        return problem;
    }

    private async ValueTask<Problem?> RehearseAsync(RestCall call, UserChange change)
    {
        (User? user, Fault? fault) = UserChanges.Apply(access.Users, change with { AskedMs = access.Clock.UnixMs });
        if (user is null)
        {
            return Problem.Of(fault!.Value);
        }

        await call.Response.WriteJsonAsync(200, UserViews.Describe(user, access), RestJson.Readable.UserBody);
        return null;
    }

    private async ValueTask<Problem?> ChangeAsync(RestCall call, UserChange change, string? password)
    {
        if (password?.Length > 0)
        {
            byte[] salt = RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes);
            if (await passwords.RunAsync(() => password = PasswordHash.Make(password, salt).ToString(), call.Aborted) is { } busy)
            {
                return busy;
            }
        }

        return await SendAsync(call, change with { Password = password }, DryRun);
    }

    private async ValueTask<Problem?> SendAsync(RestCall call, UserChange change, params string[] parameters)
    {
        uint timeoutMs = 0;
        bool force = false;
        Problem? malformed = call.Query.Check([.. parameters, Force]) ?? call.Query.ReadFlag(Force, out force)
            ?? CallOptions.ReadTimeout(call, out timeoutMs);
        if (malformed is not null)
        {
            return malformed;
        }

        change = change with
        {
            AskedMs = access.Clock.UnixMs,
            SessionKey = RandomNumberGenerator.GetBytes(SecretText.RandomBytes),
            Force = force,
        };
        using GateCall asked = calls.Rent(call.Login);
        await asked.SendAsync(
            new Request { Operation = Operation.SetUser, Value = JsonSerializer.SerializeToUtf8Bytes(change, UserJson.Default.UserChange), TimeoutMs = timeoutMs }, call.Aborted);
        return asked.Reply.Fault == FaultCode.None ? null : Problem.Of(asked.Reply.ToFault());
    }
}
