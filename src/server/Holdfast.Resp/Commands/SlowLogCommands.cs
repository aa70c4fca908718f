using System.Globalization;
using System.Text;
using Holdfast.Access;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>SLOWLOG.</summary>
internal static class SlowLogCommands
{
    private const int DefaultCount = 10;

    /// <summary>SLOWLOG GET [count].</summary>
    public static void Get(RespSession session, in RespCommand command)
    {
        if (command.Count > 3)
        {
            session.Writer.Error([.. "ERR unknown subcommand or wrong number of arguments for '"u8, .. command[1], .. "'. Try SLOWLOG HELP."u8]);
            return;
        }

        long count = DefaultCount;
        if (command.Count == 3 && (!IntegerText.TryParse(command[2], out count) || count < -1))
        {
            session.Writer.Error("ERR count should be greater than or equal to -1"u8);
            return;
        }

        SlowCommand[] slow = session.Server.SlowLog.Newest(count < 0 ? long.MaxValue : count);
        session.Writer.Array(slow.Length);
        foreach (SlowCommand entry in slow)
        {
            Write(session, entry);
        }
    }

    /// <summary>SLOWLOG LEN.</summary>
    public static void Len(RespSession session, in RespCommand command) => session.Writer.Integer(session.Server.SlowLog.Length);

    /// <summary>SLOWLOG RESET.</summary>
    public static void Reset(RespSession session, in RespCommand command)
    {
        session.Server.SlowLog.Reset();
        session.Writer.Ok();
    }

    private static void Write(RespSession session, in SlowCommand entry)
    {
        RespWriter writer = session.Writer;
        writer.Array(6);
        writer.Integer(entry.Id);
        writer.Integer(entry.UnixSeconds);
        writer.Integer(entry.ElapsedMicros);
        string[] names = entry.Spec.FullName.Split('|');
        CommandStart start = entry.Start;
        string stages = entry.Request is { } request ? SlowRequestText.Of(request) : "";
        writer.Array(names.Length + Math.Min(start.Arguments, 2) + (stages.Length > 0 ? 1 : 0));
        foreach (string name in names)
        {
            writer.Bulk(name);
        }

        if (start.Arguments > 0)
        {
            writer.Bulk(ShowFirstArgument(session, start));
        }

        if (start.Arguments > 1)
        {
            writer.Bulk(Text($"... ({start.Arguments - 1} more arguments)"));
        }

        if (stages.Length > 0)
        {
            // Clients read six fields and no more, and show the arguments as they are: as Redis does, what is no argument begins with dots.
            writer.Bulk($"... ({stages})");
        }

        writer.Bulk(entry.Client.RemoteAddress);
        writer.Bulk(entry.Client.Name);
    }

    /// <summary>The first argument is usually a key, so it is shown only to users who may read a key of that name.</summary>
    private static byte[] ShowFirstArgument(RespSession session, in CommandStart start)
    {
        byte[] first = start.ToArray();
        bool isWhole = first.Length == start.Length;
        bool maySee = isWhole ? session.MayRead(first) : KeyNames.MaySeePrefix(session.Login.User, first);
        return !maySee ? Text($"{KeyNames.Hidden}")
            : isWhole ? first
            : [.. first, .. Text($"... ({start.Length - first.Length} more bytes)")];
    }

    private static byte[] Text(FormattableString text) => Encoding.ASCII.GetBytes(text.ToString(CultureInfo.InvariantCulture));
}
