using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Tests.Logging;

public sealed class IncidentLogTests
{
    [Fact]
    public void Each_kind_of_incident_is_logged_once_in_a_while_with_the_number_skipped()
    {
        List<string> lines = [];
        var clock = new Clock();
        var incidents = new Incidents { Log = new IncidentLog(new ThrottledLog(TestLog.To(lines.Add), clock)) };
        for (int i = 0; i < 100; i++)
        {
            incidents.Disconnect(DisconnectReason.UnreadReplies, $"client:{i}");
            incidents.InternalError("a script", new FormatException("broken"));
        }

        clock.Seconds += 10;
        incidents.Disconnect(DisconnectReason.UnreadReplies, "client:100");

        Assert.Equal(
            [
                "disconnected the client at client:0 (unread_replies): it does not read its replies",
                "internal error in a script, please report it: System.FormatException: broken",
                "disconnected the client at client:100 (unread_replies): it does not read its replies (99 similar messages suppressed)",
            ],
            lines);
        Assert.Equal((101, 100), (incidents.Disconnects(DisconnectReason.UnreadReplies), incidents.InternalErrors));
    }

    [Fact]
    public void At_the_debug_level_every_incident_is_logged()
    {
        List<string> lines = [];
        var log = new IncidentLog(new ThrottledLog(TestLog.To(lines.Add, LogLevel.Debug), new Clock()));
        log.Disconnect(DisconnectReason.Killed, "client:0", detail: null);
        log.Disconnect(DisconnectReason.Killed, "client:1", detail: null);

        Assert.Equal(2, lines.Count);
    }

    [Fact]
    public void A_kind_may_have_several_lines_in_an_interval_and_the_rest_is_counted()
    {
        List<string> lines = [];
        var clock = new Clock();
        var log = new ThrottledLog(TestLog.To(lines.Add), clock);
        void Write(string text) => log.Admit("script", TimeSpan.FromSeconds(1), lines: 100)?.ScriptWarning(text);
        for (int i = 0; i < 150; i++)
        {
            Write($"{i}");
        }

        clock.Seconds++;
        Write("later");

        Assert.Equal(["script: 99", "script: later (50 similar messages suppressed)"], lines[99..]);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
