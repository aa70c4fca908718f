using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Rights;

namespace Holdfast.Resp.Commands;

/// <summary>ACL: who there is and what they may do.</summary>
internal static class AclCommands
{
    private const int MaxPasswordBits = 4096;
    private const int DefaultLogLength = 10;

    private const string NoFile = "ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the "
        + "ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users "
        + "in the Redis configuration.";

    /// <summary>ACL WHOAMI.</summary>
    public static void WhoAmI(RespSession session, in RespCommand command) => session.Writer.Bulk(session.Client.UserName);

    /// <summary>ACL USERS.</summary>
    public static void Names(RespSession session, in RespCommand command) => WriteAll(session.Writer, session.Server.Access.Users.All.Select(user => user.Name));

    /// <summary>ACL LIST.</summary>
    public static void List(RespSession session, in RespCommand command) =>
        WriteAll(session.Writer, session.Server.Access.Users.All.Select(user => Describe(user, HashesOf(user, session))));

    /// <summary>ACL LOAD. One node's file must not replace the users of the whole cluster.</summary>
    public static void Load(RespSession session, in RespCommand command) => session.Writer.Error(
        session.Server.Identity.AclFileUsers is null
            ? NoFile
            : "ERR the ACL file is only read at startup; restart the node to apply its edited lines, or use ACL SETUSER");

    /// <summary>ACL SAVE. The cluster has stored every change already, but a restart recreates the file's deleted users.</summary>
    public static void Save(RespSession session, in RespCommand command)
    {
        if (session.Server.Identity.AclFileUsers is not { } names)
        {
            session.Writer.Error(NoFile);
        }
        else if (names.FirstOrDefault(name => session.Server.Access.Users.Find(name) is null) is { } deleted)
        {
            session.Writer.Error($"ERR the ACL file is never written; remove user '{deleted}' from it, or a restart recreates the user");
        }
        else
        {
            session.Writer.Ok();
        }
    }

    /// <summary>ACL GETUSER username.</summary>
    public static void GetUser(RespSession session, in RespCommand command)
    {
        if (session.Server.Access.Users.Find(Text(command[2])) is not { } user)
        {
            session.Writer.Null();
            return;
        }

        RespWriter writer = session.Writer;
        writer.Map(6);
        writer.Bulk("flags"u8);
        WriteStatuses(writer, [user.IsOn ? "on" : "off", .. user.NeedsNoSecret ? ["nopass"] : (string[])[], .. user.TakesCertificate ? ["cert"] : (string[])[]]);
        writer.Bulk("passwords"u8);
        WriteAll(writer, HashesOf(user, session));
        WriteRules(writer, user.Permissions.Root);
        writer.Bulk("selectors"u8);
        writer.Array(user.Permissions.Selectors.Count());
        foreach (Selector selector in user.Permissions.Selectors)
        {
            writer.Map(3);
            WriteRules(writer, selector);
        }
    }

    /// <summary>ACL CAT [categoryname].</summary>
    public static void Categories(RespSession session, in RespCommand command)
    {
        if (command.Count == 2)
        {
            WriteAll(session.Writer, CategoryNames.All.Select(category => category.Name()));
        }
        else if (command.Count > 3)
        {
            session.Writer.Error("ERR unknown subcommand or wrong number of arguments for 'cat'. Try ACL HELP."u8);
        }
        else if (CategoryNames.Find(Text(command[2])) is { } category)
        {
            WriteAll(session.Writer, CommandTable.Rows.Where(row => row.Subcommands.Count == 0 && (row.Word.Categories & category) != CommandCategories.None).Select(row => row.FullName));
        }
        else
        {
            session.Writer.Error([.. "ERR Unknown category '"u8, .. command[2], .. "'"u8]);
        }
    }

    /// <summary>ACL GENPASS [bits].</summary>
    public static void GeneratePassword(RespSession session, in RespCommand command)
    {
        long bits = 8 * SecretText.RandomBytes;
        if (command.Count > 3 || (command.Count == 3 && (!IntegerText.TryParse(command[2], out bits) || bits is <= 0 or > MaxPasswordBits)))
        {
            session.Writer.Error("ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to 4096"u8);
            return;
        }

        int digits = (int)((bits + 3) / 4);
        session.Writer.Bulk(RandomNumberGenerator.GetHexString(digits, lowercase: true));
    }

    /// <summary>ACL SETUSER username [rule ...]. What follows waits, so that the next command can already log in as the user.</summary>
    public static void SetUser(RespSession session, in RespCommand command)
    {
        string name = Text(command[2]);
        List<string> rules = [];
        for (int i = 3; i < command.Count; i++)
        {
            string word = Text(command[i]);
            if (RefusePassword(word) is { } problem)
            {
                session.Writer.Error($"ERR Error in ACL SETUSER modifier '>': {problem}");
                return;
            }

            rules.Add(word);
        }

        var reply = new SequentialReply { Number = session.NextNumber, IsWrite = true };
        if (AddUserChange(session, reply, name, rules) is { } refusal)
        {
            session.Writer.Error($"ERR {refusal}");
            return;
        }

        reply.Start(session);
    }

    /// <summary>Adds the steps of CONFIG SET requirepass. Returns why the client may not do that, or null.</summary>
    /// <param name="session">The client. If it is the default user, it stays logged in, as in Redis.</param>
    /// <param name="reply">Takes the steps.</param>
    /// <param name="finish">Takes what has to happen after the steps.</param>
    /// <param name="password">The new password; empty removes it.</param>
    public static string? AddRequirePass(RespSession session, SequentialReply reply, List<Action> finish, byte[] password)
    {
        AccessControl access = session.Server.Access;
        if (password.Length == 0 && access.Users.Default.NeedsNoSecret)
        {
            return null;
        }

        if (!session.Login.User.Permissions.AllowsCommand(CommandWord.Of(Operation.SetUser.Row())))
        {
            return "changing the password requires permission to run ACL SETUSER";
        }

        string[] rules = password.Length == 0 ? ["nopass"] : ["resetpass", ">" + Text(password)];
        string? refusal = RefusePassword(rules[^1]) ?? AddUserChange(session, reply, User.DefaultName, rules);
        if (session.Login.User.Name == User.DefaultName && !session.Context.IsCall)
        {
            reply.AddWork(() =>
            {
                access.CheckPassword(User.DefaultName, password);
                return null;
            });
            finish.Add(() => session.Access.TryLogIn(User.DefaultName, password, out _));
        }

        return refusal;
    }

    /// <summary>ACL DELUSER username [username ...].</summary>
    public static void DeleteUsers(RespSession session, in RespCommand command)
    {
        if (session.Login.IsOutsider)
        {
            session.Writer.Error($"ERR {SpaceProtection.UsersNeedLogin}");
            return;
        }

        List<UserChange> changes = [];
        for (int i = 2; i < command.Count; i++)
        {
            changes.Add(new UserChange { Kind = UserChangeKind.Remove, Name = Text(command[i]) });
        }

        if (changes.Exists(change => change.Name == User.DefaultName))
        {
            session.Writer.Error("ERR The 'default' user cannot be removed"u8);
            return;
        }

        // Users are removed one after another, so check now that the command won't be refused halfway.
        HashSet<string> names = [.. changes.Select(change => change.Name)];
        if (Administrators.RefuseLoss(session.Server.Access.Users, names, session.Server.Access.Clock.UnixMs) is { } lockout)
        {
            session.Writer.Error($"ERR {lockout.Detail}");
            return;
        }

        var removal = new UserRemovalReply(changes) { Number = session.NextNumber, IsWrite = true };
        session.Gather(removal, exclusive: true);
        removal.Start(session);
    }

    /// <summary>ACL DRYRUN username command [arg ...].</summary>
    public static void DryRun(RespSession session, in RespCommand command)
    {
        RespCommand tried = command.From(3);
        if (session.Server.Access.Users.Find(Text(command[2])) is not { } user)
        {
            session.Writer.Error([.. "ERR User '"u8, .. command[2], .. "' not found"u8]);
        }
        else if (session.Server.Commands.Find(tried) is not { } spec)
        {
            session.Writer.Error([.. "ERR Command '"u8, .. tried[0], .. "' not found"u8]);
        }
        else if (!spec.TakesCount(tried.Count))
        {
            session.Writer.Error($"ERR wrong number of arguments for '{spec.FullName}' command");
        }
        else if ((spec.Traits & CommandTraits.NoAuth) == CommandTraits.None && CommandRights.Of(user).FindDenial(spec, tried) is { } denial)
        {
            session.Writer.Bulk($"User {user.Name} has no permissions to " + denial.Kind switch
            {
                DenialKind.Key => $"access the '{denial.NameIn(tried)}' key",
                DenialKind.Channel => $"access the '{denial.NameIn(tried)}' channel",
                _ => $"run the '{spec.FullName}' command",
            });
        }
        else
        {
            session.Writer.Ok();
        }
    }

    /// <summary>ACL LOG [count | RESET].</summary>
    public static void Log(RespSession session, in RespCommand command)
    {
        RefusalLog refusals = session.Server.Access.Refusals;
        long count = DefaultLogLength;
        if (command.Count == 3 && Ascii.EqualsIgnoreCase(command[2], "reset"u8))
        {
            refusals.Clear();
            session.Writer.Ok();
            return;
        }

        if (command.Count > 3 || (command.Count == 3 && (!IntegerText.TryParse(command[2], out count) || count < 0)))
        {
            session.Writer.Error("ERR value is out of range, must be positive"u8);
            return;
        }

        Refusal[] newest = [.. refusals.Newest.Take((int)Math.Min(count, int.MaxValue))];
        session.Writer.Array(newest.Length);
        foreach (Refusal refusal in newest)
        {
            Write(session.Writer, refusal, session.Login.User, session.Server.Clock.UnixTimeMicroseconds / 1000);
        }
    }

    private static void WriteRules(RespWriter writer, Selector rules)
    {
        writer.Bulk("commands"u8);
        writer.Bulk(rules.Commands.ToString());
        writer.Bulk("keys"u8);
        writer.Bulk(rules.Keys.ToString());
        writer.Bulk("channels"u8);
        writer.Bulk(string.Join(' ', rules.Channels.Select(channel => "&" + channel)));
    }

    private static void Write(RespWriter writer, Refusal refusal, User reader, long nowMs)
    {
        writer.Map(10);
        writer.Bulk("count"u8);
        writer.Integer(refusal.Count);
        writer.Bulk("reason"u8);
        writer.Bulk(refusal.Reason);
        writer.Bulk("context"u8);
        writer.Bulk("toplevel"u8);
        writer.Bulk("object"u8);
        writer.Bulk(KeyNames.Show(refusal, reader));
        writer.Bulk("username"u8);
        writer.Bulk(refusal.User);
        writer.Bulk("age-seconds"u8);
        writer.Bulk(((nowMs - refusal.LastMs) / 1000.0).ToString("0.###", CultureInfo.InvariantCulture));
        writer.Bulk("client-info"u8);
        writer.Bulk($"addr={refusal.Caller.Address} protocol={refusal.Caller.Protocol}");
        writer.Bulk("entry-id"u8);
        writer.Integer(refusal.Id);
        writer.Bulk("timestamp-created"u8);
        writer.Integer(refusal.FirstMs);
        writer.Bulk("timestamp-last-updated"u8);
        writer.Integer(refusal.LastMs);
    }

    private static string Describe(User user, IEnumerable<string> hashes)
    {
        IReadOnlyList<string> words = user.Words;
        return string.Join(' ', ["user", user.Name, words[0], .. hashes.Select(hash => "#" + hash), .. words.Skip(1)]);
    }

    // With its hash, a password that opens a private keyspace could be guessed offline.
    private static IEnumerable<string> HashesOf(User user, RespSession reader) =>
        reader.Login.IsOutsider ? [] : user.Secrets.Select(secret => secret.HashText);

    private static string? RefusePassword(string word) =>
        word is ['>', ..] && PasswordRules.IsShort(word) && (word.Contains('\uFFFD', StringComparison.Ordinal) || word.EndsWith('\0'))
            ? "the password must be UTF-8 text"
            : null;

    /// <summary>Adds the steps that hash the passwords and change a user. Returns the error, if one is known already.</summary>
    private static string? AddUserChange(RespSession session, SequentialReply reply, string name, IReadOnlyList<string> words)
    {
        if (session.Login.IsOutsider)
        {
            return SpaceProtection.UsersNeedLogin;
        }

        RespServer server = session.Server;
        List<string> rules = [];
        string? Prepare()
        {
            User user = server.Access.Users.Find(name) ?? new User(name);
            rules = PasswordRules.Hash(user, words, static () => RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes));
            return UserWords.Apply(user, rules) is (null, var problem) ? $"Error in ACL SETUSER modifier {problem}" : null;
        }

        if (words.Count(PasswordRules.IsShort) > UserChanges.MaxSecrets)
        {
            return $"a user can have at most {UserChanges.MaxSecrets} secrets";
        }

        if (words.Any(PasswordRules.IsShort))
        {
            reply.AddWork(Prepare);
        }
        else if (Prepare() is { } refusal)
        {
            return refusal;
        }

        reply.AddRequest(Operation.SetUser, () =>
            ([], UserRemovalReply.Encode(server, new UserChange { Kind = UserChangeKind.Set, Name = name, Rules = rules })));
        return null;
    }

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);

    private static void WriteAll(RespWriter writer, IEnumerable<string> texts)
    {
        string[] all = [.. texts];
        writer.Array(all.Length);
        foreach (string text in all)
        {
            writer.Bulk(text);
        }
    }

    private static void WriteStatuses(RespWriter writer, string[] names)
    {
        writer.Set(names.Length);
        foreach (string name in names)
        {
            writer.Simple(name);
        }
    }
}
