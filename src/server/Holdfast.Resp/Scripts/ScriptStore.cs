using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// A node's cache of scripts, by the SHA-1 of their text. When it is full, it drops the oldest ones that came with EVAL, and then the
/// oldest ones from SCRIPT LOAD. Clients send a script again after NOSCRIPT. Thread-safe.
/// </summary>
/// <param name="maxBytes">The memory for cached scripts. Compiling one may take twice as much.</param>
internal sealed class ScriptStore(long maxBytes)
{
    /// <summary>An application that writes its arguments into the text sends a new script with each EVAL.</summary>
    private const int MaxEvaluated = 500;

    private readonly ConcurrentDictionary<string, StoredScript> _scripts = new(StringComparer.OrdinalIgnoreCase);
    private readonly Lock _lock = new();

    // The size of each script, oldest first.
    private readonly OrderedDictionary<string, long> _evaluated = [];
    private readonly Queue<(string Name, long Bytes)> _loaded = new();
    private long _bytes;

    /// <summary>How many there are.</summary>
    public int Count => _scripts.Count;

    /// <summary>A script by its hash; null when it isn't known.</summary>
    public StoredScript? Find(ReadOnlySpan<byte> hash) => hash.Length == 2 * SHA1.HashSizeInBytes ? _scripts.GetValueOrDefault(Encoding.Latin1.GetString(hash)) : null;

    /// <summary>Takes a script in, if it isn't known; null when it is none, and why.</summary>
    public StoredScript? Load(ReadOnlySpan<byte> text, bool isKept, out string error) =>
        Compile(text, out error) is { } script ? Add(script, isKept) : null;

    /// <summary>Takes a compiled script in, if it isn't known. Returns the stored one.</summary>
    public StoredScript Add(StoredScript compiled, bool isKept)
    {
        if (!isKept && _scripts.TryGetValue(compiled.Name, out StoredScript? known))
        {
            return known;
        }

        lock (_lock)
        {
            if (_scripts.TryAdd(compiled.Name, compiled))
            {
                long bytes = compiled.Code.Bytes + compiled.Source.Length;
                MakeRoom(bytes, maxEvaluated: isKept ? MaxEvaluated : MaxEvaluated - 1);
                _evaluated.Add(compiled.Name, bytes);
                _bytes += bytes;
            }

            if (isKept && _evaluated.Remove(compiled.Name, out long keptBytes))
            {
                _loaded.Enqueue((compiled.Name, keptBytes));
            }

            return _scripts[compiled.Name];
        }
    }

    /// <summary>As <see cref="Load"/>, but doesn't take the script in.</summary>
    public StoredScript? Compile(ReadOnlySpan<byte> text, out string error)
    {
        error = "";
        string hash = HashOf(text);
        if (_scripts.TryGetValue(hash, out StoredScript? known))
        {
            return known;
        }

        try
        {
            (ScriptFlags flags, int codeFrom) = ReadHeader(text);
            byte[] code = text.ToArray();
            code.AsSpan(0, codeFrom).Fill((byte)' ');
            var compiled = LuaScript.Compile(code, StoredScript.ScriptChunk, 2 * maxBytes);
            return new StoredScript(hash, compiled, flags) { Source = codeFrom == 0 ? code : text.ToArray() };
        }
        catch (LuaSyntaxException malformed)
        {
            error = $"ERR Error compiling script (new function): {malformed.Message}";
        }
        catch (FormatException header)
        {
            error = $"ERR {header.Message}";
        }

        return null;
    }

    /// <summary>Forgets all.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            _scripts.Clear();
            _evaluated.Clear();
            _loaded.Clear();
            _bytes = 0;
        }
    }

    /// <summary>The SHA-1 of bytes, in hexadecimal digits.</summary>
#pragma warning disable CA5350 // It names scripts, as clients compute it, and protects nothing.
    public static string HashOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA1.HashData(text));
#pragma warning restore CA5350

    private void MakeRoom(long bytes, int maxEvaluated)
    {
        while (_evaluated.Count > maxEvaluated || (_bytes > 0 && _bytes + bytes > maxBytes))
        {
            (string name, long freed) = _evaluated.Count > 0 ? TakeOldestEvaluated() : _loaded.Dequeue();
            _scripts.TryRemove(name, out _);
            _bytes -= freed;
        }
    }

    private (string Name, long Bytes) TakeOldestEvaluated()
    {
        (string name, long bytes) = _evaluated.GetAt(0);
        _evaluated.RemoveAt(0);
        return (name, bytes);
    }

    /// <summary>Reads a first line such as <c>#!lua flags=no-writes</c>; gives where the code begins.</summary>
    private static (ScriptFlags Flags, int CodeFrom) ReadHeader(ReadOnlySpan<byte> text)
    {
        if (!text.StartsWith("#!"u8))
        {
            return (ScriptFlags.None, 0);
        }

        int end = text.IndexOf((byte)'\n');
        if (end < 0)
        {
            throw new FormatException("Invalid script shebang");
        }

        string[] words = Encoding.Latin1.GetString(text[..end]).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words[0] != "#!lua")
        {
            throw new FormatException($"Unexpected engine in script shebang: {words[0]}");
        }

        var flags = ScriptFlags.Declared;
        foreach (string word in words[1..])
        {
            if (!word.StartsWith("flags=", StringComparison.Ordinal))
            {
                throw new FormatException($"Unknown lua shebang option: {word}");
            }

            foreach (string name in word["flags=".Length..].Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                ScriptFlags flag = ScriptFlagNames.Find(name);
                flags |= flag != ScriptFlags.None ? flag : throw new FormatException($"Unexpected flag in script shebang: {name}");
            }
        }

        return (flags, end);
    }
}
