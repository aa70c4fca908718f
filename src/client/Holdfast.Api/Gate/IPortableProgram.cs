using System.Buffers;

namespace Holdfast.Api;

/// <summary>A program that can be sent to the leader of its keys. The programs that follow it are portable, too.</summary>
public interface IPortableProgram : IKeyProgram
{
    /// <summary>A longer call is not forwarded.</summary>
    const int MaxCallBytes = 16 << 20;

    /// <summary>Encodes this program and the following ones for an <see cref="IProgramLoader"/>; false if they must run here.</summary>
    /// <param name="output">Where they are written.</param>
    /// <param name="withSource">Whether to include the code, which the leader usually has already.</param>
    bool TryWriteCall(IBufferWriter<byte> output, bool withSource);

    /// <summary>At the leader: encodes the result of the last run. False if the caller's node must run the program itself.</summary>
    bool TryWriteResult(IBufferWriter<byte> output);

    /// <summary>At the caller's node: takes the result from the leader, as if the program had run here.</summary>
    void ReadResult(ReadOnlySpan<byte> result);
}

/// <summary>Decodes the programs that other nodes send. Called on the engine's thread.</summary>
public interface IProgramLoader
{
    /// <summary>The first program of a call; null if this node lacks its code or has other users than the sender.</summary>
    /// <param name="call">What <see cref="IPortableProgram.TryWriteCall"/> wrote.</param>
    /// <param name="keys">Receives the keys that the programs declare.</param>
    IPortableProgram? Load(ReadOnlySpan<byte> call, List<byte[]> keys);
}
