using System.Text;
using Holdfast.Access;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Users;

/// <summary>The users that a node has taken from its configuration, each with a slow hash of its definition. For one thread.</summary>
internal sealed class ConfiguredUserRecord
{
    private const string FileName = "configured-users";

    private readonly DataFiles? _files;
    private readonly ILogger _log;
    private Dictionary<string, PasswordHash> _hashes = [];

    /// <param name="files">The node's data directory; null for a proxy.</param>
    /// <param name="log">Takes the failures to read or write the file.</param>
    public ConfiguredUserRecord(DataFiles? files, ILogger log)
    {
        (_files, _log) = (files, log);
        try
        {
            foreach (string line in Encoding.UTF8.GetString(files?.Read(FileName) ?? []).Split('\n'))
            {
                if (line.Split(' ') is [var name, var text] && PasswordHash.Read(text) is { } hash)
                {
                    _hashes[name] = hash;
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.UserRecordNotRead(FileName, failure.Message);
        }
    }

    /// <summary>The names of the users.</summary>
    public IReadOnlyCollection<string> Names => _hashes.Keys;

    /// <summary>The hash of a user's definition; null if the user is not recorded.</summary>
    public PasswordHash? Find(string name) => _hashes.GetValueOrDefault(name);

    /// <summary>Drops the users whose names match.</summary>
    public void Forget(Func<string, bool> matches)
    {
        if (Names.Any(matches))
        {
            Replace(_hashes.Where(user => !matches(user.Key)).ToDictionary());
        }
    }

    /// <summary>Records these users instead.</summary>
    public void Replace(Dictionary<string, PasswordHash> hashes)
    {
        bool staysEmpty = hashes.Count == 0 && _hashes.Count == 0;
        _hashes = hashes;
        try
        {
            if (!staysEmpty)
            {
                _files?.Replace(FileName, Encoding.UTF8.GetBytes(string.Concat(hashes.Select(user => $"{user.Key} {user.Value}\n"))));
            }
        }
        catch (IOException failure)
        {
            _log.UserRecordNotWritten(FileName, failure.Message);
        }
    }
}
