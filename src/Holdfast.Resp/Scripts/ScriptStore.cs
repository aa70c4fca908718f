using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>The scripts that a node knows, by the SHA-1 of their text: those that were loaded, and the latest that came with EVAL. Thread-safe.</summary>
internal sealed class ScriptStore
{
    /// <summary>How many are kept that nobody loaded: an application that writes its arguments into the text makes one each time.</summary>
    private const int MostPassing = 500;

    private readonly ConcurrentDictionary<string, StoredScript> _scripts = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentQueue<string> _passing = new();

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
        if (_scripts.TryGetValue(compiled.Name, out StoredScript? known))
        {
            return known;
        }

        if (_scripts.TryAdd(compiled.Name, compiled) && !isKept)
        {
            _passing.Enqueue(compiled.Name);
            ForgetOldest();
        }

        return compiled;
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
            return new StoredScript(hash, LuaScript.Compile(code, StoredScript.ScriptChunk), flags) { Source = text.ToArray() };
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
        _scripts.Clear();
        _passing.Clear();
    }

    /// <summary>The SHA-1 of bytes, in hexadecimal digits.</summary>
#pragma warning disable CA5350 // It names scripts, as clients compute it, and protects nothing.
    public static string HashOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA1.HashData(text));
#pragma warning restore CA5350

    private void ForgetOldest()
    {
        while (_passing.Count > MostPassing && _passing.TryDequeue(out string? oldest))
        {
            _scripts.TryRemove(oldest, out _);
        }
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
