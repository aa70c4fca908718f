using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary>
/// Checks the current command's user against an index. Totals and scores reveal keys that a reply doesn't list, so the user needs all
/// keys of every prefix.
/// </summary>
internal readonly struct IndexRights(RespSession session)
{
    private readonly Login _login = session.Login;
    private readonly CommandWord _command = session.Replies.Spec!.Word;
    private readonly KeyAccess _access = session.Replies.Spec!.IsWrite ? KeyAccess.Both : KeyAccess.Read;

    public bool Allows(CatalogEntry index)
    {
        (CommandWord command, KeyAccess access) = (_command, _access);
        return _login.IsUnchecked || _login.User.Permissions.All.Any(selector => selector.Commands.Allows(command)
            && (selector.Keys.AllowsAll
                || Array.TrueForAll(index.Definition.Prefixes, prefix =>
                    selector.Keys.AllowsRange(prefix, KeyRange.EndOfPrefix(prefix), access))));
    }

    public void Require(CatalogEntry index)
    {
        if (!Allows(index))
        {
            session.Server.Access.Refused(_login, "command", _command.Name);
            throw new SearchException("NOPERM User does not have the required permissions to query the index");
        }
    }
}
