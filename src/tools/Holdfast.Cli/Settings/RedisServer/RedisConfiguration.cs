using System.Net;
using Holdfast.Cli.Hosting;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>Translates a redis.conf and the flags of redis-server into a node's options. The last directive of a name counts.</summary>
internal sealed class RedisConfiguration
{
    private const string DefaultUser = "default";

    private static readonly string[] RuntimeSettings =
        ["slowlog-log-slower-than", "slowlog-max-len", "latency-monitor-threshold", "tracking-table-max-keys", "timeout"];

    private static readonly string[] SharedNames =
        ["maxmemory-policy", "maxmemory-samples", "maxclients", "unixsocketperm", "notify-keyspace-events", "search-default-dialect"];

    private readonly List<Directive> _directives;
    private readonly SettingSources _sources;
    private readonly HashSet<string> _used = [];
    private readonly List<(string Setting, Directive Directive)> _translated = [];
    private readonly List<string> _warnings = [];

    private RedisConfiguration(List<Directive> directives, SettingSources sources) => (_directives, _sources) = (directives, sources);

    /// <summary>The options of a node, including the warnings for its operator.</summary>
    /// <param name="file">The redis.conf; null if there is none.</param>
    /// <param name="flags">The flags of redis-server.</param>
    /// <param name="asRedis">Whether the command line was written for Redis. Then, as with a file, Redis's defaults apply.</param>
    /// <param name="sources">Holdfast's own settings.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="UsageException">The configuration is malformed, or asks for something that Holdfast must not ignore.</exception>
    public static async Task<ServerOptions> ReadAsync(
        string? file, IEnumerable<Directive> flags, bool asRedis, SettingSources sources, CancellationToken cancellationToken)
    {
        List<Directive> directives = [];
        if (file is not null)
        {
            await ConfFile.ReadAsync(file, directives, depth: 0, cancellationToken);
        }

        foreach (Directive flag in flags)
        {
            await ConfFile.AddAsync(flag, directives, depth: 0, cancellationToken);
        }

        var configuration = new RedisConfiguration([.. directives.SelectMany(SearchDirectives.Expand)], sources);
        configuration.RefuseUnsupported();
        IReadOnlyList<string>? aclFileUsers = await configuration.AddAclFileAsync(cancellationToken);
        return configuration.Translate(file is not null, asRedis || file is not null) with
        {
            AclFile = configuration.Find("aclfile")?.Value() ?? "",
            AclFileUsers = aclFileUsers,
        };
    }

    /// <summary>Returns the names of the file's users; null if there is no file.</summary>
    private async Task<IReadOnlyList<string>?> AddAclFileAsync(CancellationToken cancellationToken)
    {
        if (Use("aclfile")?.Value() is not { Length: > 0 } path)
        {
            return null;
        }

        List<Directive> users = await ConfFile.ReadAclAsync(Path.Combine(Find("dir")?.Value() ?? "", path), cancellationToken);
        _directives.AddRange(users);
        return [.. users.SelectMany(static user => user.Words.Take(1))];
    }

    private ServerOptions Translate(bool hasFile, bool hasRedisDefaults)
    {
        TranslateSettings();
        Directive? tlsPort = TranslateNetwork(hasFile, hasRedisDefaults);
        ServerOptions options = AddUsers(ServerSettings.Server(_sources), hasRedisDefaults);
        options = options with
        {
            Tls = AddTls(options.Tls, tlsPort, options.Port),
            RedisSettings = [.. options.RedisSettings, .. RuntimeSettings.Select(Use).OfType<Directive>().Select(d => (d.Name, d.Value()))],
        };
        _used.Add(CommandRenames.Name);
        options = CommandRenames.Apply(options, _directives, _warnings);
        CheckDurability(options);
        options = AddMinReplicas(AddRedisFiles(options, hasRedisDefaults));
        SecurityChecks.RefuseUnsafe(options, hasRedisDefaults);
        WarnOfIgnored(options.Fsync);
        return _warnings.Count == 0 ? options : options with { Warnings = _warnings };
    }

    private static bool IsConfigurationFile(string word) => word.EndsWith(".conf", StringComparison.Ordinal) || File.Exists(word);

    private void RefuseUnsupported()
    {
        foreach (Directive directive in _directives)
        {
            if (!DirectiveNames.Contains(directive.Name))
            {
                // The line may be a password that was wrapped, so it isn't shown.
                throw new UsageException($"{directive.Line}: unknown directive; for a JSON file of Holdfast's settings, use --config");
            }

            if (directive.Line is null && directive.Words.Skip(1).Any(IsConfigurationFile))
            {
                throw directive.Error("is followed by the name of a file; put the configuration file before all flags");
            }

            if (ReferenceEquals(directive, Find(directive.Name))
                && (UnsafeDirectives.Explain(directive) ?? SearchDirectives.Explain(directive)) is { } problem)
            {
                throw directive.Error(problem);
            }
        }
    }

    private void TranslateSettings()
    {
        string folder = Find("dir")?.Value() ?? "";
        string InFolder(Directive directive) => directive.Value() is { Length: > 0 } path ? Path.Combine(folder, path) : "";
        Set("data", Use("dir"));
        Set("max-memory", Use("maxmemory"), RedisValues.MaxMemory);
        Set("bind", Use("bind"), RedisValues.Bind);
        Set("unixsocket", Use("unixsocket"), InFolder);
        Set("tls-cert", Use("tls-cert-file"), InFolder);
        Set("tls-key", Use("tls-key-file"), InFolder);
        Set("tls-ca", Use("tls-ca-cert-file"), InFolder);
        Set("log-level", Use("loglevel"), RedisValues.LogLevel);

        // Valkey's third format, logfmt, has no counterpart.
        if (Find("log-format")?.OneOf("legacy", "logfmt", "json") is { } format and not "logfmt")
        {
            Set("log-format", Use("log-format"), _ => format == "json" ? "json" : "text");
        }

        foreach (string name in SharedNames)
        {
            Set(name, Use(name));
        }
    }

    /// <summary>Returns the directive of the TLS port; null if there is none.</summary>
    private Directive? TranslateNetwork(bool hasFile, bool hasRedisDefaults)
    {
        Directive? port = Use("port");
        Directive? tlsPort = Use("tls-port") is { } given && given.Value() != "0" ? given : null;
        if (port?.Value() == "0")
        {
            Directive onlyPort = tlsPort ?? throw port.Error("a node always needs a TCP port; choose one, and protect it with requirepass");
            Set("port", onlyPort with { Line = port.Line });
            Set("tls", onlyPort, static _ => "require");
        }
        else
        {
            Set("port", port);
        }

        if (port is null && hasRedisDefaults)
        {
            _sources.AddFromRedis("port", "6379", "the Redis configuration", isFlag: false);
        }

        Directive? unprotected = Use("protected-mode") is { } mode && !mode.IsYes() ? mode : null;
        Set("insecure", unprotected, static _ => "true");

        // A firewall that was set up for Redis doesn't cover a second port.
        if (hasFile || unprotected is not null || tlsPort is not null || (hasRedisDefaults && !ServerSettings.HasBind(_sources)))
        {
            _sources.AddFromRedis("resp-cluster-port", "off", "the Redis configuration", isFlag: false);
        }

        return tlsPort;
    }

    private TlsOptions AddTls(TlsOptions tls, Directive? tlsPort, int mainPort)
    {
        Directive? auth = Use("tls-auth-clients");
        bool requiresCertificate = auth is null ? tlsPort is not null : auth.OneOf("yes", "no", "optional") == "yes";
        if (tlsPort is null)
        {
            return tls with { RequiresClientCertificate = requiresCertificate && tls.Mode != TlsMode.Off };
        }

        if (tls.Mode == TlsMode.Off || !Parsers.Port(tlsPort.Value(), out int port))
        {
            throw tlsPort.Error("needs a port from 1 to 65535, and both tls-cert-file and tls-key-file must be set");
        }

        if (port == mainPort && tls.Mode != TlsMode.Require)
        {
            throw tlsPort.Error("is the same as the plaintext port; add 'port 0' to accept only TLS");
        }

        return requiresCertificate && tls.AuthorityFile is null
            ? throw tlsPort.Error("clients must present a certificate, as in Redis, but there is no CA to verify it; "
                + "add tls-ca-cert-file, or set 'tls-auth-clients no'")
            : tls with { Port = port == mainPort ? null : port, RequiresClientCertificate = requiresCertificate };
    }

    // Without 'bind', Redis listens on all addresses, but serves other machines only with a password or without protected mode.
    private ServerOptions AddDefaultBind(ServerOptions options, bool hasRedisDefaults, bool needsLogin)
    {
        if (hasRedisDefaults && (needsLogin || options.Insecure))
        {
            return options with { Bind = [IPAddress.IPv6Any] };
        }

        if (hasRedisDefaults)
        {
            _warnings.Add("listening only on loopback, because the default user has no password; to serve other machines and containers, "
                + SecurityChecks.RedisRemedy);
        }
        else if (_sources.IsInContainer)
        {
            _warnings.Add("listening only on loopback, so nothing outside this container can connect; add --bind. To replace a Redis "
                + "without a password, use the command 'redis-server --protected-mode no'");
        }

        return options;
    }

    private ServerOptions AddUsers(ServerOptions options, bool hasRedisDefaults)
    {
        List<ConfiguredUser> users = ReadUsers();
        if (IsOnlyOpenDefault(users))
        {
            options = options with { OpenDefaultUser = users[0] };
            users = [];
        }

        // A joining node can't be reached at a wildcard address unless it advertises another.
        if (!ServerSettings.HasBind(_sources) && options is not { Joins: true, Advertise: null })
        {
            options = AddDefaultBind(options, hasRedisDefaults, users.Exists(user => user is { Name: DefaultUser, IsOpen: false }));
        }

        foreach (ConfiguredUser user in users.Where(user => user.HasShortPassword))
        {
            _warnings.Add($"user '{user.Name}' has a short password, which is easier to guess; use 32 or more random characters");
        }

        foreach (ConfiguredUser user in users.Where(user => user is { Name: not DefaultUser, IsOpen: true }))
        {
            _warnings.Add($"user '{user.Name}' has 'nopass', so a client needs only its name to log in");
        }

        if (users.Count > 0 && options is { OpenAddress: { } open, Tls.Mode: TlsMode.Off })
        {
            _warnings.Add($"passwords and data on {open} are not encrypted; add --tls-cert and --tls-key");
        }

        // Users need a cluster secret. A node on its own keeps one with its data, and needs it for as long as it has those users.
        // Without users it gets none, so that nodes can join it without one.
        string ownSecret = Path.Combine(options.Data, "cluster-secret");
        bool needsSecret = options is { ClusterSecretFile: null, Tls.PeerCertificate: null };
        bool usesOwn = needsSecret && (File.Exists(ownSecret) || (users.Count > 0 && options.Peers.Count == 0));
        return options with { Users = users, ClusterSecretFile = usesOwn ? ownSecret : options.ClusterSecretFile };
    }

    private List<ConfiguredUser> ReadUsers()
    {
        bool hasAllChannels = Use("acl-pubsub-default")?.OneOf("allchannels", "resetchannels") == "allchannels";
        string[] reset = hasAllChannels ? ["reset", "allchannels"] : ["reset"];
        List<ConfiguredUser> users = [];
        _used.Add("user");
        foreach (Directive line in _directives.Where(directive => directive.Name == "user"))
        {
            string name = line.Words.Count > 0 ? line.Words[0] : throw line.Error("expected a name");
            var user = new ConfiguredUser(name, [.. reset, .. line.Words.Skip(1)]) { Source = line.From };

            // Whether an unknown command stops the start depends on the data directory, so the node decides that.
            string? problem = users.Exists(other => other.Name == user.Name)
                ? "the user is defined twice"
                : user.FindProblem(keepsUnknownCommands: true);
            if (problem is not null)
            {
                throw line.Error(problem);
            }

            users.Add(user);
        }

        // As in Redis, the passwords of a user line win. An old requirepass beside them may have been revoked.
        ConfiguredUser ofLine = users.Find(user => user.Name == DefaultUser) ?? new ConfiguredUser(DefaultUser, []);
        IReadOnlyList<string> rules = ofLine.Rules;
        if (!rules.Any(static rule => rule is ['>' or '#', ..]) && Use("requirepass")?.Value() is { Length: > 0 } password)
        {
            users.RemoveAll(user => user.Name == DefaultUser);
            users.Add(ofLine with { Rules = [.. rules, "resetpass", ">" + password] });
        }

        return users;
    }

    // CONFIG REWRITE in Redis writes a line for the default user even if it is unchanged. That line alone needs no cluster secret.
    private static bool IsOnlyOpenDefault(List<ConfiguredUser> users)
    {
        string[] open = ["reset", "on", "nopass", "sanitize-payload", "~*", "&*", "allchannels", "alldbs", "+@all"];
        return users is [{ Name: DefaultUser, Rules: var only }] && only.All(open.Contains)
            && only.Intersect(["on", "nopass", "~*", "+@all"]).Count() == 4 && only.Intersect(["&*", "allchannels"]).Any();
    }

    private void CheckDurability(ServerOptions options)
    {
        foreach ((string name, string honored) in new[] { ("appendonly", "yes"), ("appendfsync", "always") })
        {
            if (Find(name) is { } directive && directive.Value().Equals(honored, StringComparison.OrdinalIgnoreCase))
            {
                _used.Add(options.Fsync ? name : throw directive.Error("contradicts --fsync off; remove one of them"));
            }
        }
    }

    private ServerOptions AddRedisFiles(ServerOptions options, bool hasRedisDefaults)
    {
        RedisFileOptions files = options.RedisFiles;
        bool hasDirectory = _sources.Find(ServerSettings.OfServer.First(static setting => setting.Name == "data")) is not null;
        List<Directive> saves = _directives.FindAll(static directive => directive.Name == "save");
        files = files with
        {
            // Without 'dir', Redis uses the working directory.
            Folder = hasRedisDefaults && !hasDirectory ? "." : null,
            DumpName = Use("dbfilename")?.Value() ?? files.DumpName,
            AppendFolderName = Use("appenddirname")?.Value() ?? files.AppendFolderName,
            AppendFileName = Use("appendfilename")?.Value() ?? files.AppendFileName,
            AppendOnly = Find("appendonly")?.IsYes(),
            LoadsTruncated = Use("aof-load-truncated")?.IsYes() ?? files.LoadsTruncated,
            SavePoints = saves.Count > 0 ? RedisValues.SavePoints(saves) : files.SavePoints,
        };
        if (File.Exists(Path.Combine(files.Folder ?? options.Data, files.DumpName)))
        {
            _used.Add("save");
        }

        return options with { RedisFiles = files };
    }

    // A write is on a majority before it is acknowledged, which satisfies any limit on the lag. As in Redis, a lag of 0 turns both off.
    private ServerOptions AddMinReplicas(ServerOptions options)
    {
        bool isOff = UseEither("min-replicas-max-lag", "min-slaves-max-lag")?.Number() == 0;
        if (UseEither("min-replicas-to-write", "min-slaves-to-write") is not { } directive || directive.Number() == 0 || isOff)
        {
            return options;
        }

        options = options with { MinReplicasToWrite = directive.Number() };
        return MinReplicasCheck.RefuseNewCluster(options) is { } problem ? throw directive.Error(problem) : options;
    }

    private void WarnOfIgnored(bool syncsWrites)
    {
        IEnumerable<string> overridden =
            from pair in _translated
            let winner = _sources.Find(ServerSettings.OfServer.First(setting => setting.Name == pair.Setting))?.From
            where winner != pair.Directive.From
            select $"{pair.Directive.Name} (overridden by {winner})";
        string[] ignored = [.. _directives.Select(directive => directive.Name).Except(_used), .. overridden];
        if (ignored.Length > 0)
        {
            bool namesPersistence = ignored.Any(name => name is "save" or "appendonly" or "appendfsync");
            string note = namesPersistence && syncsWrites ? ". Every write is always stored on disk" : "";
            _warnings.Add($"these Redis settings have no effect: {string.Join(", ", ignored)}{note}");
        }
    }

    private Directive? Find(string name) => _directives.FindLast(directive => directive.Name == name);

    private Directive? Use(string name)
    {
        _used.Add(name);
        return Find(name);
    }

    private Directive? UseEither(string name, string olderName)
    {
        _used.UnionWith([name, olderName]);
        return _directives.FindLast(directive => directive.Name == name || directive.Name == olderName);
    }

    private void Set(string setting, Directive? directive, Func<Directive, string>? convert = null)
    {
        if (directive is null)
        {
            return;
        }

        string text = convert is null ? directive.Value() : convert(directive);
        if (text.Length > 0 || setting is "bind" or "data")
        {
            _sources.AddFromRedis(setting, text, directive.From, isFlag: directive.Line is null);
            _translated.Add((setting, directive));
        }
    }
}
