using Holdfast.Server;

namespace Holdfast.Cli;

/// <summary>What the program runs for <c>server</c>, <c>proxy</c>, <c>dev</c> and <c>recover</c>.</summary>
public interface IServerPrograms
{
    /// <summary>
    /// Runs one node until <paramref name="cancellationToken"/> is cancelled (SIGTERM, SIGINT), then stops it cleanly. Gives the
    /// exit status: 0 stopped as asked, 1 failed.
    /// </summary>
    Task<int> RunServerAsync(ServerOptions options, CancellationToken cancellationToken);

    /// <summary>Runs a proxy; ends like <see cref="RunServerAsync"/>.</summary>
    Task<int> RunProxyAsync(ProxyOptions options, CancellationToken cancellationToken);

    /// <summary>Runs a cluster in this process; ends like <see cref="RunServerAsync"/>.</summary>
    Task<int> RunDevAsync(DevOptions options, CancellationToken cancellationToken);

    /// <summary>Looks at the directories of nodes that don't run, and changes them if it is asked to. Gives the exit status.</summary>
    int RunRecover(RecoverOptions options, TextWriter output, TextWriter error);

    /// <summary>Has a node that doesn't run make an administrator when it starts, and gives its secret to <paramref name="output"/>. Gives the exit status.</summary>
    int RunResetUser(string directory, string user, TextWriter output, TextWriter error);
}
