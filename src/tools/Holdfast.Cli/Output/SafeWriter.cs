using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Cli.Output;

/// <summary>
/// All text that the program prints or logs passes through here, so no command has to remember to escape. Tabs stay, because they separate
/// columns. The argument of <c>WriteLine</c> stays on one line, so user text can't forge another.
/// </summary>
internal sealed class SafeWriter : TextWriter
{
    private readonly TextWriter _inner;

    private SafeWriter(TextWriter inner) => _inner = inner;

    public override Encoding Encoding => _inner.Encoding;

    public override IFormatProvider FormatProvider => _inner.FormatProvider;

    public static TextWriter Wrap(TextWriter writer) => writer as SafeWriter ?? new SafeWriter(writer);

    /// <summary>The writer below, for the program's own colors and cursor movements. The caller escapes any user text.</summary>
    public static TextWriter Unwrap(TextWriter writer) => writer is SafeWriter safe ? safe._inner : writer;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) =>
        _inner.Write(SafeText.Escape((value ?? "").Replace(Environment.NewLine, "\n"), keep: "\t\n"));

    public override void WriteLine() => _inner.WriteLine();

    public override void WriteLine(string? value) => _inner.WriteLine(SafeText.Escape(value ?? "", keep: "\t"));

    public override void WriteLine(ReadOnlySpan<char> buffer) => WriteLine(buffer.ToString());

    public override void Flush() => _inner.Flush();

    public override Task FlushAsync() => _inner.FlushAsync();
}
