using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Tests.Support;

internal static class TestLog
{
    /// <summary>A logger that passes on each message, followed by its exception.</summary>
    public static NodeLog To(Action<string> write, LogLevel level = LogLevel.Information) =>
        new("test", level, record => write(record.Exception is null ? record.Message : $"{record.Message}: {record.Exception}"));
}
