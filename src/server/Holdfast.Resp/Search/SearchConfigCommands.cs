using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary><c>FT.CONFIG</c>, the older way to reach <c>search-default-dialect</c>.</summary>
internal static class SearchConfigCommands
{
    private static ReadOnlySpan<byte> DialectName => "DEFAULT_DIALECT"u8;

    public static void Get(RespSession session, in RespCommand command)
    {
        if (!Ascii.EqualsIgnoreCase(command[2], DialectName) && command[2] is not [(byte)'*'])
        {
            RefuseOption(session, command[2]);
            return;
        }

        if (session.Client.Resp3)
        {
            session.Writer.Map(1);
        }
        else
        {
            session.Writer.Array(1);
            session.Writer.Array(2);
        }

        session.Writer.Bulk(DialectName);
        session.Writer.Bulk(session.Server.SearchDialect.Value);
    }

    public static void Set(RespSession session, in RespCommand command)
    {
        if (!Ascii.EqualsIgnoreCase(command[2], DialectName))
        {
            RefuseOption(session, command[2]);
        }
        else if (DialectSetting.Read(command[3]) is { } dialect)
        {
            var reply = new SequentialReply { Number = session.NextNumber, IsWrite = true };
            reply.AddRequest(
                Operation.SetSetting, () => (Encoding.ASCII.GetBytes(SharedSettings.SearchDialect), Encoding.ASCII.GetBytes(dialect)));
            reply.Start(session);
        }
        else
        {
            session.Writer.Error($"ERR {DialectSetting.Refusal}");
        }
    }

    private static void RefuseOption(RespSession session, ReadOnlySpan<byte> name) =>
        session.Writer.Error(SearchException.Unsupported($"the option {SearchException.Quote(name)} of FT.CONFIG").Message);
}
