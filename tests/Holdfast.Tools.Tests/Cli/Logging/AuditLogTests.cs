using System.Collections.Concurrent;
using Holdfast.Access;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Auditing;

namespace Holdfast.Cli.Tests.Logging;

public sealed class AuditLogTests
{
    [Fact]
    public void A_failed_rotation_is_logged_and_retried_with_the_next_event()
    {
        using var directory = new TemporaryDirectory();
        string path = directory.PathOf("audit");
        using (FileStream full = File.Create(path))
        {
            full.SetLength(256 * 1024 * 1024);
        }

        DirectoryInfo obstacle = Directory.CreateDirectory(path + ".1");
        var errors = new ConcurrentQueue<string>();
        using AuditLog log = AuditLog.Open(path, TestLog.To(errors.Enqueue))!;
        var happened = new AccessEvent("login", "ada", null, LoginKind.Secret, "login", "refused");
        log.Note(happened);
        Assert.True(SpinWait.SpinUntil(() => !errors.IsEmpty, ServedNode.Patience));

        obstacle.Delete();
        log.Note(happened);
        Assert.True(SpinWait.SpinUntil(() => new FileInfo(path) is { Exists: true, Length: > 0 and < 1_000 }, ServedNode.Patience));
        Assert.Contains("\"missing_before\":1", File.ReadAllText(path), StringComparison.Ordinal);
    }
}
