using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Settings;

/// <summary>The flags of one call, the environment and the configuration file.</summary>
internal sealed class SettingSources
{
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly ParseResult _flags;
    private readonly Func<string, string?> _variable;
    private readonly string? _path;
    private readonly Dictionary<string, string> _file = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Text, string From, bool IsFlag)> _redis = new(StringComparer.Ordinal);

    private SettingSources(ParseResult flags, Func<string, string?> variable, string? path)
    {
        _flags = flags;
        _variable = variable;
        _path = path;
    }

    /// <summary>The flag that names the configuration file.</summary>
    public static Option<string?> ConfigFlag { get; } = new("--config")
    {
        Description = "JSON file of settings, such as {\"port\": 8000}. Flags and HOLDFAST_* environment variables override it.",
        HelpName = "file",
        Recursive = true,
    };

    /// <summary>Whether the program runs in the container image, whose base image sets this variable.</summary>
    public bool IsInContainer => _variable("DOTNET_RUNNING_IN_CONTAINER") == "true";

    /// <summary>The sources, with the configuration file read, if <c>--config</c> or <c>HOLDFAST_CONFIG</c> names one.</summary>
    /// <exception cref="UsageException">It can't be read, or holds what is no setting.</exception>
    public static async Task<SettingSources> OfAsync(ParseResult flags, Func<string, string?> variable, CancellationToken cancellationToken)
    {
        string? path = flags.GetValue(ConfigFlag) ?? variable("HOLDFAST_CONFIG");
        var sources = new SettingSources(flags, variable, path);
        if (!string.IsNullOrEmpty(path))
        {
            using JsonDocument document = await ReadAsync(path, cancellationToken);
            sources.Take(document.RootElement);
        }

        return sources;
    }

    /// <summary>A setting's text and who set it; null when nobody did.</summary>
    public (string Text, string From)? Find(Setting setting) =>
        FindFlag(setting) ?? FindInRedis(setting, isFlag: true)
        ?? (HasImageDefault(setting) ? FindInRedis(setting, isFlag: false) : null)
        ?? FindVariable(setting) ?? FindInFile(setting) ?? FindInRedis(setting, isFlag: false);

    /// <summary>The text of a setting's environment variable, and its name; null if it isn't set.</summary>
    public (string Text, string From)? FindVariable(Setting setting) =>
        _variable(setting.VariableName) is { Length: > 0 } text && !IsServiceLink(setting, text) ? (text, setting.VariableName) : null;

    /// <summary>Adds a value from a Redis flag, which ranks after our own flags, or from a redis.conf, which ranks last.</summary>
    public void AddFromRedis(string setting, string text, string from, bool isFlag) => _redis[setting] = (text, from, isFlag);

    /// <summary>Of several settings for one thing the one that counts, which is that of the first source; null when none is set.</summary>
    public Setting? FirstOf(params IReadOnlyList<Setting> settings) =>
        settings.FirstOrDefault(setting => FindFlag(setting) is not null)
        ?? settings.FirstOrDefault(setting => FindVariable(setting) is not null)
        ?? settings.FirstOrDefault(setting => FindInFile(setting) is not null);

    // Kubernetes and Docker links set NAME_PORT=tcp://ADDRESS for each service, which may be named holdfast or holdfast-sentinel.
    private static bool IsServiceLink(Setting setting, string text) =>
        setting.Name.EndsWith("port", StringComparison.Ordinal) && text.Split("://") is ["tcp" or "udp" or "sctp", _];

    private (string Text, string From)? FindFlag(Setting setting) =>
        _flags.CommandResult.Command.Options.FirstOrDefault(option => option.Name == setting.FlagName) is { } known
        && _flags.GetResult(known) is { Implicit: false } flag
            ? (flag.Tokens.Count == 0 ? "true" : string.Join(',', flag.Tokens.Select(token => token.Value)), setting.FlagName)
            : null;

    // The container image sets these values, so they must not override a redis.conf.
    private bool HasImageDefault(Setting setting) => (setting.Name, FindVariable(setting)?.Text) switch
    {
        ("max-memory", "auto") => true,
        ("data", ImageDirectory.Default) => FindInRedis(setting, isFlag: false) is var (dir, _) && ImageDirectory.YieldsTo(dir),
        _ => false,
    };

    private (string Text, string From)? FindInFile(Setting setting) =>
        _file.TryGetValue(setting.Name, out string? value) ? (value, $"{_path}: \"{setting.Name}\"") : null;

    private (string Text, string From)? FindInRedis(Setting setting, bool isFlag) =>
        _redis.TryGetValue(setting.Name, out (string Text, string From, bool IsFlag) value) && value.IsFlag == isFlag
            ? (value.Text, value.From)
            : null;

    private void Take(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw new UsageException($"{_path}: the configuration must be one JSON object, such as {{\"port\": 8000}}");
        }

        foreach (JsonProperty property in root.EnumerateObject())
        {
            string name = LooseName.Of(property.Name);
            Setting setting = AllSettings.Known.FirstOrDefault(s => LooseName.Of(s.Name) == name)
                ?? throw new UsageException(
                    $"{_path}: unknown setting \"{property.Name}\"; use the name of a flag without the leading dashes");
            if (TextOf(property.Value) is { } text)
            {
                _file[setting.Name] = text;
            }
        }
    }

    private static async Task<JsonDocument> ReadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            await using FileStream file = InputFile.Open(path);
            using StreamReader text = TextInput.StrictReader(await TextInput.DecodeAsync(file, cancellationToken));
            return JsonDocument.Parse(await text.ReadToEndAsync(cancellationToken), Lenient);
        }
        catch (IOException exception)
        {
            throw new UsageException($"can't read the configuration: {exception.Message}");
        }
        catch (JsonException exception)
        {
            throw new UsageException(
                $"can't read the configuration {path}: invalid JSON at line {exception.LineNumber + 1}, byte "
                + $"{exception.BytePositionInLine + 1}");
        }
        catch (InvalidTextException exception)
        {
            throw new UsageException($"can't read the configuration {path}: {exception.Message}");
        }
    }

    /// <summary>A list is written as a JSON array or as the flag's own text; null unsets.</summary>
    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => null,
        JsonValueKind.Array => string.Join(',', value.EnumerateArray().Select(TextOf)),
        JsonValueKind.String => value.GetString(),
        _ => value.GetRawText(),
    };
}
