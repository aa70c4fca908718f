using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Settings.RedisServer;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer;
using Holdfast.Transfer.Input;
using Holdfast.Workbench;

namespace Holdfast.Cli;

/// <summary>Runs one command line, and turns every failure into one line on standard error and an exit status.</summary>
internal static class CliApplication
{
    /// <summary>Words that begin with @ are values, not files of arguments, and -abc is no bundle of flags.</summary>
    private static readonly ParserConfiguration Parser = new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    /// <summary>Runs the program with <paramref name="arguments"/>.</summary>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments, CliHost host, CancellationToken cancellationToken)
    {
        RootCommand root = CommandTree.OfProgram(host, firstWord: arguments.Count > 0 ? arguments[0] : null);
        Task<int> CheckAndInvokeAsync()
        {
            ArgumentText.Check(arguments);
            return InvokeAsync(root, arguments, host, Voice.OfProgram, cancellationToken);
        }

        return ReportAsync(CheckAndInvokeAsync, host, Voice.OfProgram, cancellationToken);
    }

    /// <summary>Runs a command of <paramref name="root"/>.</summary>
    public static Task<int> RunAsync(
        RootCommand root, IReadOnlyList<string> arguments, CliHost host, Voice voice, CancellationToken cancellationToken) =>
        ReportAsync(() => InvokeAsync(root, arguments, host, voice, cancellationToken), host, voice, cancellationToken);

    /// <summary>Runs a command, and reports its failure.</summary>
    public static async Task<int> ReportAsync(Func<Task<int>> command, CliHost host, Voice voice, CancellationToken cancellationToken)
    {
        try
        {
            int status = await command();
            await host.Out.FlushAsync(CancellationToken.None);
            return status;
        }
        catch (UsageException exception)
        {
            return Fail(host, voice, exception.Message, ExitStatus.Usage);
        }
        catch (HoldfastException exception)
        {
            return Fail(host, voice, FailureText.Of(exception), ExitStatus.Of(exception));
        }
        catch (CommandFailedException exception)
        {
            return Fail(host, voice, exception.Message, exception.Status);
        }
        catch (TransferException exception)
        {
            return Fail(host, voice, exception.Message, ExitStatus.Of(exception.Failure));
        }
        catch (RedisErrorException exception)
        {
            return Fail(host, voice, exception.Message, ExitStatus.Refused);
        }
        catch (WorkbenchException exception)
        {
            return Fail(host, voice, exception.Message, ExitStatus.Of(exception));
        }
        catch (ReaderGoneException)
        {
            return ExitStatus.Done;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or InvalidTextException)
        {
            return Fail(host, voice, exception.Message, ExitStatus.Failed);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return Fail(host, voice, "interrupted; requests in flight may still take effect", ExitStatus.Failed);
        }
    }

    private static Task<int> InvokeAsync(
        RootCommand root, IReadOnlyList<string> arguments, CliHost host, Voice voice, CancellationToken cancellationToken)
    {
        if (Backend.Check(host.Variable(Backend.Variable)) is { } problem)
        {
            throw new UsageException(problem);
        }

        ParseResult parsed = Parse(
            root, arguments is ["help", ..] ? [.. arguments.Skip(1), "--help"] : RedisFlags.Pack(arguments, new RedisStack(host.Variable)));
        if (MistypedFlag(parsed) is { } flag)
        {
            string? meant = Suggestions.For(
                flag, [.. parsed.CommandResult.Command.Options.Where(known => !known.Hidden).Select(known => known.Name)]);
            throw new UsageException(
                $"unknown flag '{flag}'; {(meant is null ? "to" : $"did you mean '{meant}'? To")} pass an argument that "
                + $"starts with dashes, put it after --; see '{voice.HelpOn(CommandTree.PathOf(parsed.CommandResult.Command))}'");
        }

        if (parsed.Errors.Count > 0)
        {
            throw new UsageException(Describe(parsed, voice));
        }

        var invocation = new InvocationConfiguration
        {
            Output = SafeWriter.Unwrap(host.Out), // The help has no user text, but several lines in one write.
            Error = host.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        return parsed.InvokeAsync(invocation, cancellationToken);
    }

    private static ParseResult Parse(RootCommand root, List<string> arguments)
    {
        ParseResult parsed = root.Parse(arguments, Parser);

        // The switch --tls also accepts a value, so in 'get --tls KEY' the parser gives it the key.
        if (ClientTls.SwitchWithStrayValue(parsed) is { } flag && arguments.IndexOf(flag) is >= 0 and int index)
        {
            arguments.Insert(index + 1, "true");
            return root.Parse(arguments, Parser);
        }

        return parsed;
    }

    /// <summary>
    /// A word that looks like a flag and was taken for an argument, where that is a mistake: there is a word too many, or the command does
    /// without its argument, and would take the word for a prefix. Else it may be a key or a value.
    /// </summary>
    private static string? MistypedFlag(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        bool doesWithout = command.Arguments is [{ Arity.MinimumNumberOfValues: 0 }, ..];
        if (command is RootCommand || (parsed.UnmatchedTokens.Count == 0 && !doesWithout))
        {
            return null;
        }

        IEnumerable<string> arguments = parsed.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens.Select(token => token.Value))
            .Concat(parsed.UnmatchedTokens);
        return parsed.Tokens
            .TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Select(token => token.Value)
            .FirstOrDefault(word => word.Length > 2 && word.StartsWith("--", StringComparison.Ordinal) && char.IsAsciiLetter(word[2]) && arguments.Contains(word));
    }

    private static string Describe(ParseResult parsed, Voice voice)
    {
        Command command = parsed.CommandResult.Command;
        if (command is not RootCommand)
        {
            return $"{parsed.Errors[0].Message.TrimEnd('.')}; see '{voice.HelpOn(CommandTree.PathOf(command))}'";
        }

        if (parsed.UnmatchedTokens is not [{ } word, ..])
        {
            return $"a command is missing; '{voice.Help}' lists the commands";
        }

        string? meant = Suggestions.For(word, [.. command.Subcommands.Select(known => known.Name)]);
        return $"unknown command '{word}'; {(meant is null ? string.Empty : $"did you mean '{meant}'? ")}'{voice.Help}' lists the commands";
    }

    /// <summary>One line, whatever a node or the system put into the message.</summary>
    private static int Fail(CliHost host, Voice voice, string message, int status)
    {
        try
        {
            host.Out.Flush();
        }
        catch (IOException)
        {
            // What can't be printed any more is less than what is told here.
        }

        host.Error.WriteLine($"{voice.Speaker}: {message.ReplaceLineEndings(" ")}");
        host.Error.Flush();
        return status;
    }
}
