using System.Net.Http.Headers;
using System.Text;
using Holdfast.Api;
using Holdfast.Client.Calls;

namespace Holdfast.Client.Connections;

/// <summary>Whom a client asks for, and how it shows that: by the same secret over each protocol.</summary>
internal static class Credentials
{
    /// <summary>What is wrong with a user and a secret, either of which may be missing; null when nothing is. Never shows the secret.</summary>
    public static string? FindProblem(string? user, string? secret) =>
        secret is null ? user is null ? null : $"the secret of user '{user}' is missing"
        : secret.Length == 0 ? "the secret is empty"
        : secret.Any(char.IsControl) ? "the secret contains a line break or another control character"
        : null;

    /// <summary>The header of HTTP; null when there is nobody to log in as.</summary>
    public static AuthenticationHeaderValue? HeaderOf(HoldfastClientOptions options) => options switch
    {
        { Secret: null } => null,
        { User: null } => new AuthenticationHeaderValue("Bearer", options.Secret),
        _ => new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{options.User}:{options.Secret}"))),
    };

    /// <summary>Logs a new connection in, before anything else is asked on it.</summary>
    /// <exception cref="LoginException">The node doesn't take the login, or doesn't answer.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task LogInAsync(ServerConnection connection, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        if (options.Secret is null)
        {
            return;
        }

        var call = new Call
        {
            Operation = Operation.LogIn,
            Key = Encoding.UTF8.GetBytes(options.User ?? string.Empty),
            Value = Encoding.UTF8.GetBytes(options.Secret),
        };
        Attempt attempt = await connection.AttemptAsync(call, options.FirstReplyTimeout, options.Clock, cancellationToken)
            .ConfigureAwait(false);
        switch (attempt.Answer)
        {
            case null when connection.TlsFailure is { } failure: throw failure;
            case null: throw new LoginException(new Fault(FaultCode.Timeout, Outcome.NotApplied, attempt.Detail));
            case { Fault: FaultCode.None }: return;
            case var refusal: throw new LoginException(refusal.ToFault());
        }
    }
}

/// <summary>A node took the connection, but not the login; the message is for a person.</summary>
internal sealed class LoginException(Fault refusal) : Exception(refusal.Detail)
{
    /// <summary>What the node said.</summary>
    public Fault Refusal => refusal;
}
