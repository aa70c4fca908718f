using System.Collections;
using System.CommandLine;
using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Settings;

/// <summary>Reads a setting's text; false when it is not one, or a <see cref="FormatException"/> that says why.</summary>
internal delegate bool SettingParser<T>(string text, out T value);

/// <summary>
/// Something that a flag, an environment variable and a key of the configuration file set, in this order of precedence:
/// <c>--max-memory</c>, <c>HOLDFAST_MAX_MEMORY</c>, <c>"max-memory"</c>.
/// </summary>
internal abstract class Setting
{
    private readonly bool _isSwitch;
    private readonly bool _isList;

    protected Setting(string name, SettingHelp help, bool isSwitch = false, bool isList = false)
    {
        Name = name;
        Help = help;
        _isSwitch = isSwitch;
        _isList = isList;
    }

    /// <summary>The flag's name without its dashes, and the key of the configuration file.</summary>
    public string Name { get; }

    public SettingHelp Help { get; }

    /// <summary>The flag's name.</summary>
    public string FlagName => "--" + Name;

    /// <summary>The environment variable.</summary>
    public string VariableName => "HOLDFAST_" + Name.ToUpperInvariant().Replace('-', '_');

    /// <summary>Why there is no such flag, where one is there only to say that.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether help doesn't show it: it is for tests.</summary>
    public bool IsHidden { get; init; }

    /// <summary>
    /// The flag for one command. That of a list may come several times. Each command has its own: a shared one would go through all that have
    /// it whenever one more gets it.
    /// </summary>
    public Option CreateFlag()
    {
        Option flag = _isList
            ? new SettingFlag<string[]>(this) { Arity = ArgumentArity.OneOrMore }
            : new SettingFlag<string?>(this) { Arity = _isSwitch ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne };
        flag.Description = Help.Default is null ? Help.Meaning : $"{Help.Meaning} [default: {Help.Default}]";
        flag.HelpName = Help.Value;
        flag.Hidden = IsHidden;
        if (Refusal is { } refusal)
        {
            flag.Hidden = true;
            flag.Validators.Add(result => result.AddError(refusal));
        }

        return flag;
    }
}

/// <summary>A setting with a value.</summary>
/// <param name="name">Its name.</param>
/// <param name="help">Its description.</param>
/// <param name="fallback">Its value when nothing sets it.</param>
/// <param name="parser">Reads its text.</param>
/// <param name="expects">What the text should be, to finish "is not ...".</param>
/// <param name="isSwitch">Whether the flag alone means true.</param>
internal sealed class Setting<T>(
    string name, SettingHelp help, T fallback, SettingParser<T> parser, string expects, bool isSwitch = false)
    : Setting(name, help, isSwitch, IsList)
{
    private static readonly bool IsList = typeof(T) != typeof(string) && typeof(T).IsAssignableTo(typeof(IEnumerable));

    /// <summary>The value, from the first source that has one.</summary>
    /// <exception cref="UsageException">The text can't be read.</exception>
    public T In(SettingSources sources)
    {
        if (sources.Find(this) is not var (text, from))
        {
            return fallback;
        }

        try
        {
            return parser(text, out T value) ? value : throw new UsageException($"{from}: '{text}' is not {expects}");
        }
        catch (FormatException exception)
        {
            throw new UsageException($"{from}: {exception.Message}");
        }
    }
}
