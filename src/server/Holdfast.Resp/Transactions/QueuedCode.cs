using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Scripts.Functions;

namespace Holdfast.Resp.Transactions;

/// <summary>
/// The scripts and functions as the next queued command sees them: those of the node, with the changes that are queued before it. Only
/// the transaction sees these changes until it has committed. Its commands then make them for everybody, in the same order.
/// </summary>
internal sealed class QueuedCode(ScriptStore scripts, FunctionStore functions)
{
    private Dictionary<string, StoredScript>? _loaded;
    private bool _isFlushed;

    /// <summary>The functions.</summary>
    public FunctionStore Functions { get; private set; } = functions;

    /// <summary>The length of the different scripts that were loaded.</summary>
    public int Bytes { get; private set; }

    /// <inheritdoc cref="ScriptStore.Find"/>
    public StoredScript? Find(ReadOnlySpan<byte> hash) =>
        _loaded?.GetValueOrDefault(Encoding.Latin1.GetString(hash)) ?? (_isFlushed ? null : scripts.Find(hash));

    /// <inheritdoc cref="ScriptStore.Load"/>
    public StoredScript? Load(ReadOnlySpan<byte> text, out string error)
    {
        error = "";
        if (_loaded?.GetValueOrDefault(ScriptStore.HashOf(text)) is { } known)
        {
            return known;
        }

        if (scripts.Compile(text, out error) is not { } script)
        {
            return null;
        }

        Bytes += text.Length;
        return (_loaded ??= new(StringComparer.OrdinalIgnoreCase))[script.Name] = script;
    }

    /// <summary>Forgets all scripts.</summary>
    public void FlushScripts() => (_loaded, _isFlushed) = (null, true);

    /// <summary>Changes the functions; false if the libraries would be too large.</summary>
    public bool TryChange(LibraryChange change)
    {
        FunctionLibraries changed = Functions.Current.Source.After(change);
        if (changed.IsTooLarge())
        {
            return false;
        }

        Functions = Functions.With(changed);
        return true;
    }
}
