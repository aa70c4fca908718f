using System.Globalization;
using System.Text;
using Holdfast.Access;
using Holdfast.Primitives;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands on the connection itself, other than CLIENT.</summary>
internal static class ConnectionCommands
{
    private static ReadOnlySpan<byte> NoPassword =>
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"u8;

    /// <summary>PING [message].</summary>
    public static void Ping(RespSession session, in RespCommand command)
    {
        if (command.Count > 2)
        {
            session.Writer.Error("ERR wrong number of arguments for 'ping' command"u8);
        }
        else if (session.IsInSubscriberMode)
        {
            // In the form of a message, which is all that such a client reads.
            session.Writer.Array(2);
            session.Writer.Bulk("pong"u8);
            session.Writer.Bulk(command.Count == 2 ? command[1] : default);
        }
        else if (command.Count == 2)
        {
            session.Writer.Bulk(command[1]);
        }
        else
        {
            session.Writer.Simple("PONG"u8);
        }
    }

    /// <summary>ECHO message.</summary>
    public static void Echo(RespSession session, in RespCommand command) => session.Writer.Bulk(command[1]);

    /// <summary>QUIT.</summary>
    public static void Quit(RespSession session, in RespCommand command)
    {
        session.Writer.Ok();
        session.UnsubscribeAll();
        session.StopTracking();
        session.Context.CloseAfterReplies();
    }

    /// <summary>RESET: back to how a connection begins.</summary>
    public static void Reset(RespSession session, in RespCommand command)
    {
        session.Replies.EnableReplies(on: true);
        session.UnsubscribeAll();
        session.StopTracking();
        session.Client.Resp3 = false;
        session.Client.Name = "";
        (session.Client.NoEvict, session.Client.NoTouch) = (false, false);
        session.Server.Monitors.Remove(session.Client);
        session.Router.AllowsStaleReads = false;
        session.Transaction?.Forget();
        session.Client.Database = 0;
        session.Access.LogOut();
        session.Writer.Simple("RESET"u8);
    }

    /// <summary>SELECT index.</summary>
    public static void Select(RespSession session, in RespCommand command)
    {
        if (!TryReadDatabase(session, command[1], out int database))
        {
            return;
        }

        if (session.InTransaction)
        {
            session.Transactions.Select(database);
        }
        else
        {
            session.Client.Database = database;
        }

        session.Writer.Ok();
    }

    /// <summary>Reads the number of a database; answers with an error when there is no such one.</summary>
    public static bool TryReadDatabase(RespSession session, ReadOnlySpan<byte> text, out int database)
    {
        database = 0;
        if (!IntegerText.TryParse(text, out long index))
        {
            session.Writer.Error("ERR value is not an integer or out of range"u8);
        }
        else if (index is < int.MinValue or > int.MaxValue)
        {
            session.Writer.Error("ERR value is out of range, value must between -2147483648 and 2147483647"u8);
        }
        else if (index is < 0 or >= KeyDatabase.Count)
        {
            session.Writer.Error("ERR DB index is out of range"u8);
        }
        else if (index > 0 && session.IsCluster)
        {
            session.Writer.Error("ERR SELECT is not allowed in cluster mode"u8);
        }
        else
        {
            database = (int)index;
            return true;
        }

        return false;
    }

    /// <summary>AUTH [username] password.</summary>
    public static void Auth(RespSession session, in RespCommand command)
    {
        if (command.Count > 3)
        {
            session.Writer.Error("ERR syntax error"u8);
        }
        else if (command.Count == 2 && !session.Options.Sentinel
            && session.Server.Access.Users is { IsProvisional: false, Default.NeedsNoSecret: true })
        {
            session.Writer.Error(NoPassword);
        }
        else if (TryLogIn(session, command.Count == 2 ? User.DefaultName : Encoding.UTF8.GetString(command[1]), command[command.Count - 1]))
        {
            session.Writer.Ok();
        }
    }

    /// <summary>HELLO [protover [AUTH username password] [SETNAME clientname]].</summary>
    public static void Hello(RespSession session, in RespCommand command)
    {
        bool resp3 = session.Client.Resp3;
        string? name = null;
        if (command.Count > 1 && !TryReadVersion(session, command[1], out resp3))
        {
            return;
        }

        for (int i = 2; i < command.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(command[i], "auth"u8) && i + 2 < command.Count)
            {
                if (!TryLogIn(session, Encoding.UTF8.GetString(command[i + 1]), command[i + 2]))
                {
                    return;
                }

                i += 2;
                continue;
            }

            if (!Ascii.EqualsIgnoreCase(command[i], "setname"u8) || i + 1 >= command.Count)
            {
                session.Writer.Error([.. "ERR Syntax error in HELLO option '"u8, .. command[i], .. "'"u8]);
                return;
            }

            if (!ClientCommands.TryReadName(session, command[++i], "Client names", out name))
            {
                return;
            }
        }

        if (session.Login.IsNobody)
        {
            session.Writer.Error("NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time"u8);
            return;
        }

        session.Client.Resp3 = resp3;
        session.Client.Name = name ?? session.Client.Name;
        WriteHello(session);
    }

    /// <summary>TIME: seconds and microseconds.</summary>
    public static void Time(RespSession session, in RespCommand command)
    {
        if (session.QueuingInto is { Queue.FollowsScript: true })
        {
            // The time of EXEC would be earlier than the one that the script sees.
            ScriptCommands.QueueAsScript(session, command, isReadOnly: true);
            return;
        }

        (long seconds, long microseconds) = Math.DivRem(session.Server.Clock.UnixTimeMicroseconds, 1_000_000);
        session.Writer.Array(2);
        session.Writer.Bulk(seconds.ToString(CultureInfo.InvariantCulture));
        session.Writer.Bulk(microseconds.ToString(CultureInfo.InvariantCulture));
    }

    private static bool TryReadVersion(RespSession session, ReadOnlySpan<byte> text, out bool resp3)
    {
        bool isNumber = IntegerText.TryParse(text, out long version);
        resp3 = version == 3;
        if (!isNumber)
        {
            session.Writer.Error("ERR Protocol version is not an integer or out of range"u8);
        }
        else if (version is not (2 or 3))
        {
            session.Writer.Error("NOPROTO unsupported protocol version"u8);
        }

        return version is 2 or 3;
    }

    private static void WriteHello(RespSession session)
    {
        RespWriter writer = session.Writer;
        writer.Map(7);
        writer.Bulk("server"u8);
        writer.Bulk("redis"u8);
        writer.Bulk("version"u8);
        writer.Bulk(ServerInfo.RedisVersion);
        writer.Bulk("proto"u8);
        writer.Integer(session.Client.Resp3 ? 3 : 2);
        writer.Bulk("id"u8);
        writer.Integer(session.Client.Id);
        writer.Bulk("mode"u8);
        writer.Bulk(session.Options.Sentinel ? "sentinel" : ServerInfo.ModeOf(session.IsCluster));
        writer.Bulk("role"u8);
        writer.Bulk(session.Options.Replica || session.Server.IsStandby ? "replica"u8 : "master"u8);
        writer.Bulk("modules"u8);
        OperatorCommands.WriteModules(writer);
    }

    /// <summary>Logs in with a secret, or writes the error reply and returns false.</summary>
    private static bool TryLogIn(RespSession session, string name, ReadOnlySpan<byte> secret)
    {
        if (session.Options.Sentinel)
        {
            // Some clients send the master's credentials to sentinels too. They grant nothing here, so they aren't checked.
            return true;
        }

        if (session.Server.Gate.PartitionCount == 0)
        {
            session.Writer.Error(FaultText.Starting);
            return false;
        }

        if (!session.Access.TryLogIn(name, secret, out string error))
        {
            session.Writer.Error(error);
            return false;
        }

        return true;
    }
}
