using System.Globalization;
using System.Text;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Cli.Shell.RedisMode;

/// <summary>The state that commands have given the shell's Redis connection, so that a new connection can restore it.</summary>
internal sealed class ConnectionState
{
    private readonly Dictionary<string, byte[][]> _settings = new(StringComparer.Ordinal);
    private List<byte[][]>? _queued;
    private bool _isWatching;
    private bool _isAborted;

    public int Database { get; private set; }

    /// <summary>The login of the latest AUTH; null before the first.</summary>
    public (string User, string Secret)? Login { get; private set; }

    public bool InTransaction => _queued is not null;

    /// <summary>Whether there is a transaction or database, which only Redis commands respect.</summary>
    public bool HasContext => InTransaction || Database != 0;

    /// <summary>Whether the connection receives messages or MONITOR lines.</summary>
    public bool IsStreaming { get; private set; }

    /// <summary>The commands that restore the state, except for the login.</summary>
    public IEnumerable<byte[][]> Settings => _settings.Values;

    /// <summary>A word of a command in upper case; empty if the command is shorter, or the word is too long for a keyword.</summary>
    public static string Keyword(byte[][] words, int index) =>
        index < words.Length && words[index].Length <= 64 ? Encoding.Latin1.GetString(words[index]).ToUpperInvariant() : "";

    /// <summary>Records the effect of a command.</summary>
    public void Apply(byte[][] words, RedisReply reply)
    {
        string name = Keyword(words, 0);
        if (_queued is not null && reply is { Type: RespType.SimpleString, Text: "QUEUED" })
        {
            _queued.Add(words);
        }
        else if (_queued is { } queued && name == "EXEC" && (!reply.IsError || words.Length == 1))
        {
            EndTransaction();
            foreach ((byte[][] command, RedisReply result) in queued.Zip(reply.Items))
            {
                Apply(command, result);
            }
        }
        else if (!reply.IsError)
        {
            Apply(name, words);
        }
    }

    /// <summary>Records that the connection is gone, and with it the queued commands and watched keys.</summary>
    public void Disconnect()
    {
        _isAborted |= InTransaction || _isWatching;
        IsStreaming = false;
    }

    /// <summary>Records a command that got no reply. The commands that rely on it must not run as if it had never been typed.</summary>
    public void Fail(byte[][] words)
    {
        string name = Keyword(words, 0);
        if (name is "EXEC" or "DISCARD")
        {
            EndTransaction();
        }
        else if (name is "MULTI" or "WATCH" || (name == "SELECT" && !InTransaction))
        {
            Apply(name, words);
            Disconnect();
        }
    }

    /// <summary>The reply to a command of a transaction that the server no longer has; null for commands that can be sent.</summary>
    public RedisReply? ReplyIfAborted(byte[][] words)
    {
        string name = Keyword(words, 0);
        if (!_isAborted || name == "RESET" || (!InTransaction && name != "MULTI"))
        {
            return null;
        }

        Fail(words);
        return name switch
        {
            "DISCARD" => new RedisReply(RespType.SimpleString, "OK"u8.ToArray(), []),
            "EXEC" => new RedisReply(RespType.Error, "EXECABORT Transaction discarded because of previous errors."u8.ToArray(), []),
            _ => new RedisReply(
                RespType.Error, "ERR not sent: an error or a lost connection aborted the transaction; end it with DISCARD"u8.ToArray(), []),
        };
    }

    private void Apply(string name, byte[][] words)
    {
        switch (name)
        {
            case "MULTI":
                _queued ??= [];
                break;
            case "DISCARD" or "UNWATCH":
                EndTransaction();
                break;
            case "WATCH":
                _isWatching = true;
                break;
            case "SELECT" when words.Length == 2 && int.TryParse(words[1], CultureInfo.InvariantCulture, out int database)
                && database is >= 0 and < KeyDatabase.Count:
                Database = database;
                _settings[name] = words;
                break;
            case "AUTH":
                LogIn(words.Length > 2 ? words[1] : "default"u8.ToArray(), words[^1]);
                break;
            case "HELLO" when words.Length > 1:
                Hello(words);
                break;
            case "READONLY" or "READWRITE":
                _settings["READONLY"] = words;
                break;
            case "CLIENT" when Keyword(words, 1) is "SETNAME" or "NO-EVICT" or "NO-TOUCH":
                _settings[Keyword(words, 1)] = words;
                break;
            case "SUBSCRIBE" or "PSUBSCRIBE" or "SSUBSCRIBE" or "MONITOR":
                IsStreaming = true;
                break;
            case "RESET":
                EndTransaction();
                _settings.Clear();
                (Database, Login) = (0, null);
                break;
            default:
                break;
        }
    }

    private void Hello(byte[][] words)
    {
        _settings["HELLO"] = words[..2];
        for (int i = 2; i + 1 < words.Length; i += 2)
        {
            if (Keyword(words, i) == "AUTH" && i + 2 < words.Length)
            {
                LogIn(words[i + 1], words[i + 2]);
                i++;
            }
            else
            {
                _settings["SETNAME"] = ["CLIENT"u8.ToArray(), words[i], words[i + 1]];
            }
        }
    }

    private void LogIn(byte[] user, byte[] secret) => Login = (Encoding.UTF8.GetString(user), Encoding.UTF8.GetString(secret));

    private void EndTransaction() => (_queued, _isWatching, _isAborted) = (null, false, false);
}
