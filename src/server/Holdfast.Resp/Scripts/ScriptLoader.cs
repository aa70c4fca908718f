using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Scripts.Functions;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Encodes a connection's scripts for the leader of their keys, and decodes them there (little-endian):
/// <code>
/// version u8, users' version u64, libraries' version u64, login kind u8, user, address and protocol u16+bytes,
/// in version 2: the fingerprint of the renamed commands u64,
/// for each script: flags u8, database u8, hash or name u32+bytes, source u32+bytes, keys and arguments: each u32 and that many u32+bytes
/// </code>
/// </summary>
internal sealed class ScriptLoader(RespServer server) : IProgramLoader
{
    private const byte Version = 1;
    private const byte VersionWithRenames = 2;
    private const byte ReadOnlyBit = 1;
    private const byte Resp3Bit = 2;
    private const byte FunctionBit = 4;

    // Sending a short source costs less than finding out that the leader lacks it.
    private const int ShortSourceBytes = 256;

    /// <summary>See <see cref="IPortableProgram.TryWriteCall"/>.</summary>
    public static bool TryWrite(ScriptRun first, RespServer server, IBufferWriter<byte> output, bool withSource)
    {
        Login login = first.Login;
        if (login.IsNobody || !server.Access.IsCurrent(login))
        {
            return false;
        }

        FunctionCatalog functions = server.Functions.Current;
        WriteHead(login, functions.Source.Version, server.Commands.Fingerprint, output);
        HashSet<string>? sent = null;
        for (ScriptRun? run = first; run is not null; run = run.Next)
        {
            StoredScript script = run.Script;
            if (run.Login != login || run.Bytes > IPortableProgram.MaxCallBytes
                || (script.IsFunction && !ReferenceEquals(functions.Find(script.Name), script)))
            {
                return false;
            }

            bool hasSource = script.Source.Length <= ShortSourceBytes || (withSource && (sent ??= []).Add(script.Name));
            Write(run, hasSource ? script.Source.Span : default, output);
        }

        return true;
    }

    /// <inheritdoc/>
    public IPortableProgram? Load(ReadOnlySpan<byte> call, List<byte[]> keys)
    {
        var reader = new ByteReader(call);
        (byte version, ulong usersVersion, ulong librariesVersion) = (reader.Byte(), reader.UInt64(), reader.UInt64());
        (var kind, string user) = ((LoginKind)reader.Byte(), Encoding.UTF8.GetString(reader.Bytes16()));
        var caller = new Caller(Encoding.UTF8.GetString(reader.Bytes16()), IsLocal: false, Encoding.UTF8.GetString(reader.Bytes16()));
        ulong? renames = version == VersionWithRenames ? reader.UInt64() : null;

        // A script must see the command names of its caller's node. A node that doesn't serve clients yet may not know the settings.
        if (version is not (Version or VersionWithRenames) || renames != server.Commands.Fingerprint || server.Gate.PartitionCount == 0
            || server.Access.Delegate(user, usersVersion, caller, kind) is not { } login)
        {
            return null;
        }

        (ScriptRun? first, ScriptRun? last) = (null, null);
        while (!reader.IsAtEnd)
        {
            if (Read(ref reader, login, librariesVersion) is not { } run)
            {
                return null;
            }

            keys.AddRange(run.KeyNames);
            last?.Next = run;
            (first, last) = (first ?? run, run);
        }

        return first;
    }

    private static void WriteHead(Login login, ulong librariesVersion, ulong? renames, IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(2 + (2 * sizeof(ulong))));
        writer.Byte(renames is null ? Version : VersionWithRenames);
        writer.UInt64(login.UsersVersion);
        writer.UInt64(librariesVersion);
        writer.Byte((byte)login.Kind);
        output.Advance(writer.Written);
        WriteText(login.User.Name, output);
        WriteText(login.Caller.Address, output);
        WriteText(login.Caller.Protocol, output);
        if (renames is { } fingerprint)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(sizeof(ulong)), fingerprint);
            output.Advance(sizeof(ulong));
        }
    }

    private static void WriteText(string text, IBufferWriter<byte> output)
    {
        Span<byte> target = output.GetSpan(sizeof(ushort) + Encoding.UTF8.GetMaxByteCount(text.Length));
        int length = Encoding.UTF8.GetBytes(text, target[sizeof(ushort)..]);
        BinaryPrimitives.WriteUInt16LittleEndian(target, checked((ushort)length));
        output.Advance(sizeof(ushort) + length);
    }

    private static void Write(ScriptRun run, ReadOnlySpan<byte> source, IBufferWriter<byte> output)
    {
        byte[] name = Encoding.Latin1.GetBytes(run.Script.Name);
        int lengths = (4 + run.Keys.Length + run.Arguments.Length) * sizeof(uint);
        var writer = new ByteWriter(output.GetSpan(2 + lengths + name.Length + source.Length + run.Bytes));
        writer.Byte((byte)((run.IsReadOnly ? ReadOnlyBit : 0) | (run.Resp3 ? Resp3Bit : 0) | (run.Script.IsFunction ? FunctionBit : 0)
            | (byte)(run.Report?.Parts ?? ReportParts.None)));
        writer.Byte((byte)run.Database);
        writer.Bytes32(name);
        writer.Bytes32(source);
        WriteList(run.Keys, ref writer);
        WriteList(run.Arguments, ref writer);
        output.Advance(writer.Written);
    }

    private static void WriteList(byte[][] items, ref ByteWriter writer)
    {
        writer.UInt32((uint)items.Length);
        foreach (byte[] item in items)
        {
            writer.Bytes32(item);
        }
    }

    private static byte[][] ReadList(ref ByteReader reader)
    {
        byte[][] items = new byte[Math.Min(reader.UInt32(), (uint)reader.Remaining)][];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = reader.Bytes32().ToArray();
        }

        return items;
    }

    private ScriptRun? Read(ref ByteReader reader, Login login, ulong librariesVersion)
    {
        (byte flags, byte database) = (reader.Byte(), reader.Byte());
        ReadOnlySpan<byte> name = reader.Bytes32();
        ReadOnlySpan<byte> source = reader.Bytes32();
        (byte[][] keys, byte[][] arguments) = (ReadList(ref reader), ReadList(ref reader));
        StoredScript? script = (flags & FunctionBit) != 0 ? FindFunction(name, librariesVersion)
            : server.Scripts.Find(name) ?? (source.IsEmpty ? null : server.Scripts.Load(source, isKept: false, out _));
        var caller = new ScriptCaller(() => server, login, database, (flags & Resp3Bit) != 0);
        return script is null || reader.Failed ? null : new ScriptRun(caller, script, keys, arguments, (flags & ReadOnlyBit) != 0)
        {
            Report = ScriptReport.Of((ReportParts)flags & ReportParts.All),
        };
    }

    private StoredScript? FindFunction(ReadOnlySpan<byte> name, ulong librariesVersion) =>
        server.Functions.Current is var functions && functions.Source.Version == librariesVersion
            ? functions.Find(Encoding.Latin1.GetString(name))
            : null;
}
