using Holdfast.Resp.Scripts;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Logs the messages of <c>redis.log</c> at a limited rate, so that they can't displace the node's own. Thread-safe.</summary>
internal sealed class ScriptMessages(ILogger log, TimeProvider time)
{
    private const int LinesPerSecond = 100;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ThrottledLog _throttled = new(log, time);

    public void Write(ScriptLogLevel level, string message)
    {
        if (level == ScriptLogLevel.Warning)
        {
            _throttled.Admit("warning", Second, LinesPerSecond)?.ScriptWarning(message);
        }
        else if (level == ScriptLogLevel.Notice)
        {
            _throttled.Admit("notice", Second, LinesPerSecond)?.ScriptNotice(message);
        }
        else
        {
            log.ScriptDebug(message);
        }
    }
}
