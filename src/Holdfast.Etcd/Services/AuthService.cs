using System.Text;
using Grpc.Core;
using Holdfast.Access;

namespace Holdfast.Etcd;

/// <summary>Lets etcd's clients log in as Holdfast's users.</summary>
internal static class AuthService
{
    public static async ValueTask<AuthenticateResponse> AuthenticateAsync(EtcdCall call, AuthenticateRequest request)
    {
        // Clients that are configured with a password continue without a token after this error.
        if (!call.Node.Logins.CanMakeTokens)
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "authentication is not enabled");
        }

        string token = await call.Node.Logins.MakeTokenAsync(call.Login.Caller, request.Name, Encoding.UTF8.GetBytes(request.Password))
            ?? throw EtcdErrors.Invalid("authentication failed, invalid user ID or password");
        return new AuthenticateResponse { Header = call.Space.Headers.WithoutRevision(), Token = token };
    }

    public static ValueTask<AuthStatusResponse> ShowStatusAsync(EtcdCall call, EmptyRequest _)
    {
        UserDirectory users = call.Node.Access.Users;
        return ValueTask.FromResult(new AuthStatusResponse
        {
            Header = call.Space.Headers.WithoutRevision(),
            Enabled = users.Default.IsProtected,
            AuthRevision = users.Version,
        });
    }
}
