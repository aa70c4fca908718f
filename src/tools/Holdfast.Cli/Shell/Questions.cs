using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Primitives;

namespace Holdfast.Cli.Shell;

/// <summary>Questions that a command asks on a terminal.</summary>
internal static class Questions
{
    /// <summary>Whether the answer is yes; anything else is no.</summary>
    public static bool Confirm(this ITerminal terminal, string question)
    {
        terminal.Write($"{SafeText.Escape(question)} [y/N] ");
        bool yes = terminal.ReadKey().KeyChar is 'y' or 'Y';
        terminal.Write("\n");
        return yes;
    }

    /// <summary>Reads a line that the terminal doesn't show.</summary>
    /// <exception cref="CommandFailedException">Ctrl-C or Ctrl-D ended it.</exception>
    public static string ReadHidden(this ITerminal terminal, string prompt)
    {
        terminal.Write(SafeText.Escape(prompt));
        var typed = new StringBuilder();
        while (true)
        {
            ConsoleKeyInfo key = terminal.ReadKey();
            switch (key)
            {
                case { Key: ConsoleKey.Enter }:
                    terminal.Write("\n");
                    return typed.ToString();
                case { Key: ConsoleKey.C or ConsoleKey.D, Modifiers: ConsoleModifiers.Control }:
                    terminal.Write("\n");
                    throw new CommandFailedException("interrupted; nothing was changed");
                case { Key: ConsoleKey.Backspace }:
                    typed.Length = Math.Max(0, typed.Length - 1);
                    break;
                case { KeyChar: >= ' ' }:
                    typed.Append(key.KeyChar);
                    break;
                default:
                    break;
            }
        }
    }
}
