using System.Text;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>CLIENT and MONITOR.</summary>
internal static class ClientCommands
{
    /// <summary>A connection keeps its names outside the budget.</summary>
    private const int MaxNameBytes = 1024;

    /// <summary>CLIENT ID.</summary>
    public static void Id(RespSession session, in RespCommand command) => session.Writer.Integer(session.Client.Id);

    /// <summary>CLIENT GETNAME.</summary>
    public static void GetName(RespSession session, in RespCommand command)
    {
        if (session.Client.Name.Length == 0)
        {
            session.Writer.Null();
        }
        else
        {
            session.Writer.Bulk(session.Client.Name);
        }
    }

    /// <summary>CLIENT SETNAME name.</summary>
    public static void SetName(RespSession session, in RespCommand command)
    {
        if (TryReadName(session, command[2], "Client names", out string? name))
        {
            session.Client.Name = name;
            session.Writer.Ok();
        }
    }

    /// <summary>CLIENT SETINFO LIB-NAME|LIB-VER value.</summary>
    public static void SetInfo(RespSession session, in RespCommand command)
    {
        bool isName = Ascii.EqualsIgnoreCase(command[2], "lib-name"u8);
        if (!isName && !Ascii.EqualsIgnoreCase(command[2], "lib-ver"u8))
        {
            session.Writer.Error([.. "ERR Unrecognized option '"u8, .. command[2], .. "'"u8]);
        }
        else if (TryReadName(session, command[3], isName ? "lib-name" : "lib-ver", out string? value))
        {
            if (isName)
            {
                session.Client.LibraryName = value;
            }
            else
            {
                session.Client.LibraryVersion = value;
            }

            session.Writer.Ok();
        }
    }

    /// <summary>CLIENT INFO.</summary>
    public static void Info(RespSession session, in RespCommand command) =>
        session.Writer.Text(session.Client.Describe(session.Server.Clock.MonotonicMs));

    /// <summary>CLIENT LIST [TYPE type] [ID id [id ...]].</summary>
    public static void List(RespSession session, in RespCommand command)
    {
        string[] arguments = ArgumentsOf(command);
        var filter = ClientFilter.ParseList(arguments);
        if (filter.Error is { } error)
        {
            session.Writer.Error(Encoding.UTF8.GetBytes(error));
            return;
        }

        string own = filter.List(session.Server);
        Combine(session, NodeRequestKind.ListClients, arguments, (writer, others) => writer.Text(own + Encoding.UTF8.GetString(others)));
    }

    /// <summary>CLIENT KILL addr:port, or with filters.</summary>
    public static void Kill(RespSession session, in RespCommand command)
    {
        string[] arguments = ArgumentsOf(command);
        var filter = ClientFilter.ParseKill(arguments, session.Server.Access.Users);
        if (filter.Error is { } error)
        {
            session.Writer.Error(Encoding.UTF8.GetBytes(error));
            return;
        }

        int own = filter.Kill(session.Server, session.Context);
        Combine(session, NodeRequestKind.KillClients, arguments, (writer, others) =>
        {
            if (arguments.Length > 1)
            {
                writer.Integer(own + others.Length);
            }
            else if (own + others.Length > 0)
            {
                writer.Ok();
            }
            else
            {
                writer.Error("ERR No such client"u8);
            }
        });
    }

    /// <summary>CLIENT NO-EVICT ON|OFF, which only sets the flag in CLIENT LIST.</summary>
    public static void NoEvict(RespSession session, in RespCommand command) =>
        session.Client.NoEvict = ReadSwitch(session, command[2]) ?? session.Client.NoEvict;

    /// <summary>CLIENT NO-TOUCH ON|OFF.</summary>
    public static void NoTouch(RespSession session, in RespCommand command) =>
        session.Client.NoTouch = ReadSwitch(session, command[2]) ?? session.Client.NoTouch;

    /// <summary>MONITOR.</summary>
    public static void Monitor(RespSession session, in RespCommand command)
    {
        if (session.Replies.IsReplyIncomplete)
        {
            session.Writer.Error("ERR MONITOR isn't allowed for DENY BLOCKING client"u8);
        }
        else if (session.Client.Monitor == MonitorScope.None)
        {
            // Earlier commands are only for the monitors that there already are.
            session.Server.MonitorFeed.Flush();
            session.Server.Monitors.Add(session.Client, session.IsCluster ? MonitorScope.Node : MonitorScope.Cluster);
            Combine(session, NodeRequestKind.Monitoring, [MonitorList.IdOf(session.Client)], static (writer, _) => writer.Ok());
        }
    }

    /// <summary>CLIENT REPLY ON|OFF|SKIP.</summary>
    public static void ReplyMode(RespSession session, in RespCommand command)
    {
        if (Ascii.EqualsIgnoreCase(command[2], "on"u8))
        {
            session.Replies.EnableReplies(on: true);
            session.Writer.Ok();
        }
        else if (Ascii.EqualsIgnoreCase(command[2], "off"u8))
        {
            session.Replies.EnableReplies(on: false);
        }
        else if (Ascii.EqualsIgnoreCase(command[2], "skip"u8))
        {
            session.Replies.SkipNextReply();
        }
        else
        {
            session.Writer.Error("ERR syntax error"u8);
        }
    }

    /// <summary>CLIENT PAUSE timeout [WRITE|ALL].</summary>
    public static void Pause(RespSession session, in RespCommand command)
    {
        bool holdsAll = command.Count == 3 || Ascii.EqualsIgnoreCase(command[3], "all"u8);
        if (command.Count > 4)
        {
            WriteWrongCount(session, command);
        }
        else if (!holdsAll && !Ascii.EqualsIgnoreCase(command[3], "write"u8))
        {
            session.Writer.Error("ERR CLIENT PAUSE mode must be WRITE or ALL"u8);
        }
        else if (!IntegerText.TryParse(command[2], out long ms))
        {
            session.Writer.Error("ERR timeout is not an integer or out of range"u8);
        }
        else if (ms < 0 || ms > long.MaxValue - (session.Server.Clock.UnixTimeMicroseconds / 1000))
        {
            session.Writer.Error(ms < 0 ? "ERR timeout is negative"u8 : "ERR timeout is out of range"u8);
        }
        else
        {
            session.Server.Pause.Begin(session.Context.NowMs, ms, holdsAll);
            BroadcastReply.Start(session, NodeRequest.Encode(NodeRequestKind.Pause, ArgumentsOf(command)[0], holdsAll ? "all" : "write"));
        }
    }

    /// <summary>CLIENT UNPAUSE.</summary>
    public static void Unpause(RespSession session, in RespCommand command)
    {
        session.Server.Pause.End();
        BroadcastReply.Start(session, NodeRequest.Encode(NodeRequestKind.Unpause));
    }

    /// <summary>CLIENT UNBLOCK client-id [TIMEOUT|ERROR].</summary>
    public static void Unblock(RespSession session, in RespCommand command)
    {
        bool withError = command.Count == 4 && Ascii.EqualsIgnoreCase(command[3], "error"u8);
        if (command.Count > 4)
        {
            WriteWrongCount(session, command);
        }
        else if (command.Count == 4 && !withError && !Ascii.EqualsIgnoreCase(command[3], "timeout"u8))
        {
            session.Writer.Error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"u8);
        }
        else if (!IntegerText.TryParse(command[2], out long id))
        {
            session.Writer.Error(StringCommands.NotAnInteger);
        }
        else if (session.Server.Clients.Find(id) is { } client)
        {
            session.Writer.Integer(client.TryUnblock(withError) ? 1 : 0);
        }
        else
        {
            string[] arguments = [ArgumentsOf(command)[0], withError ? "error" : "timeout"];
            Combine(session, NodeRequestKind.Unblock, arguments, static (writer, others) => writer.Integer(others.Length));
        }
    }

    /// <summary>Reads a name, which has no spaces or control characters; answers with an error about <paramref name="what"/> otherwise.</summary>
    public static bool TryReadName(RespSession session, ReadOnlySpan<byte> bytes, string what, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out string? name)
    {
        if (bytes.Length > MaxNameBytes)
        {
            session.Writer.Error($"ERR {what} cannot be longer than {MaxNameBytes} bytes.");
            name = null;
            return false;
        }

        // A byte beyond ASCII would not survive as text, and Redis refuses it too.
        name = bytes.IndexOfAnyExceptInRange((byte)'!', (byte)'~') < 0 ? Encoding.ASCII.GetString(bytes) : null;
        if (name is null)
        {
            session.Writer.Error($"ERR {what} cannot contain spaces, newlines or special characters.");
        }

        return name is not null;
    }

    private static string[] ArgumentsOf(in RespCommand command) =>
        Array.ConvertAll(command.Copy(2, command.Count), Encoding.UTF8.GetString);

    // On the cluster port a command covers one node, because clients send it to each node themselves.
    private static void Combine(RespSession session, NodeRequestKind kind, string[] arguments, Action<RespWriter, byte[]> write)
    {
        if (session.IsCluster)
        {
            write(session.Writer, []);
        }
        else
        {
            BroadcastReply.Start(session, NodeRequest.Encode(kind, arguments), write);
        }
    }

    // Writes the reply, too.
    private static bool? ReadSwitch(RespSession session, ReadOnlySpan<byte> word)
    {
        bool isOn = Ascii.EqualsIgnoreCase(word, "on"u8);
        if (!isOn && !Ascii.EqualsIgnoreCase(word, "off"u8))
        {
            session.Writer.Error("ERR syntax error"u8);
            return null;
        }

        session.Writer.Ok();
        return isOn;
    }

    private static void WriteWrongCount(RespSession session, in RespCommand command) =>
        session.Writer.Error([.. "ERR unknown subcommand or wrong number of arguments for '"u8, .. command[1], .. "'. Try CLIENT HELP."u8]);
}
