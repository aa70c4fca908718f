using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>Who wrote a file of commands.</summary>
internal enum CommandFileKind
{
    /// <summary>A person or a program. The commands run as they are.</summary>
    Script,

    /// <summary>It begins as an append-only file does, but a program may have written it.</summary>
    LikeAppendOnly,

    /// <summary>A Redis.</summary>
    AppendOnly,
}

/// <summary>
/// The commands of a file that people keep for <c>redis-cli</c>, or of an append-only file. What a connection would remember is worked out here: the database, and commands
/// between MULTI and EXEC, which count once EXEC has come.
/// </summary>
/// <param name="text">The commands.</param>
/// <param name="firstLine">The line that they begin on.</param>
/// <param name="head">The beginning of the text, by which the file is known again.</param>
/// <param name="unknown">Counts what is left out.</param>
internal sealed class CommandFile(PipeReader text, long firstLine, string head, UnknownFields unknown)
{
    private const int MostKeyBytes = 200;

    private readonly string _id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(head)))[..KeptKeys.ImportIdLength];

    /// <summary>
    /// The key that says how far the import of this file has come. It begins with the first key of the file, so that whoever may write only what begins so may write it.
    /// It is known once the first command was read.
    /// </summary>
    public byte[] Mark { get; private set; } = [];

    public CommandFileKind Kind { get; init; }

    /// <summary>The JSON module of the server that wrote an append-only file.</summary>
    public DocumentModule Documents { get; init; } = DocumentModule.Other;

    private bool IsLog => Kind != CommandFileKind.Script;

    /// <summary>Reads as far as it takes to know the mark; nothing can be read after that.</summary>
    /// <exception cref="BadLineException">Something is no command.</exception>
    public async Task<byte[]> FindMarkAsync(CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<FileCommand> commands = ReadAsync(fromLine: 1, cancellationToken).GetAsyncEnumerator(cancellationToken);
        try
        {
            await commands.MoveNextAsync();
        }
        catch (BadLineException cut) when (cut.IsAtEnd)
        {
            // What precedes the commands is still imported.
        }

        return Mark;
    }

    /// <summary>The commands from a line on, in their order.</summary>
    /// <exception cref="BadLineException">Something is no command.</exception>
    public async IAsyncEnumerable<FileCommand> ReadAsync(long fromLine, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = new CommandReader(text, firstLine, fromLine, IsLog);
        int database = 0;
        long began = 0;
        List<FileCommand>? transaction = null;
        while (await reader.ReadAsync(cancellationToken) is { } command)
        {
            bool isAbove = command.Line < fromLine;
            switch (command.Name)
            {
                case "SELECT":
                    database = DatabaseOf(command) ?? (isAbove ? database : throw new BadLineException(command.Line,
                        $"SELECT needs a database number from 0 to {KeyDatabase.Count - 1}"));
                    break;
                case "MULTI" or "DISCARD" or "EXEC" when isAbove:
                    break;
                case "MULTI":
                    (transaction, began) = ([], command.Line);
                    break;
                case "DISCARD":
                    transaction = null;
                    break;
                case "EXEC":
                    for (int i = 0; i < transaction?.Count; i++)
                    {
                        FileCommand queued = transaction[i];
                        yield return queued with { IsContinued = transaction.ElementAtOrDefault(i + 1)?.Database == queued.Database };
                    }

                    transaction = null;
                    break;

                // A definition would split the transaction of a script.
                case var name when CommandNames.IsLeftOut(name) || (CommandNames.IsDefinition(name) && !IsLog && transaction is not null):
                    unknown.Add(name, CommandNames.LossOf(name));
                    break;
                default:
                    Mark = Mark.Length > 0 ? Mark : MarkOf(command);
                    command = !IsLog && ReplicatedStreams.Split(command.Name, command.Words) is [var plain] && plain != command.Words
                        ? new FileCommand(plain, command.Line, command.Next)
                        : command;
                    command = command with { Database = command.Name == "FLUSHALL" ? 0 : database };
                    transaction?.Add(command);
                    if (transaction is null && !isAbove)
                    {
                        yield return command;
                    }

                    break;
            }
        }

        if (transaction is not null)
        {
            throw new BadLineException(began,
                "this MULTI has no EXEC, so the commands after it were not executed") { IsAtEnd = true };
        }
    }

    private int? DatabaseOf(FileCommand select) =>
        select.Words.Length == 2 && int.TryParse(select.Words[1], NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && (IsLog || number < KeyDatabase.Count) ? number : null;

    private byte[] MarkOf(FileCommand first)
    {
        byte[] key = CommandNames.IsOfKey(first.Name) && first.Words.Length > 1 ? first.Words[1] : [];
        return [.. key.AsSpan(0, Math.Min(key.Length, MostKeyBytes)), .. Encoding.UTF8.GetBytes(KeptKeys.ImportInfix + _id)];
    }
}
