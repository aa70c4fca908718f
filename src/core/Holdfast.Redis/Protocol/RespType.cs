namespace Holdfast.Redis;

/// <summary>The types of RESP2 and RESP3. Each value is the byte that marks the type on the wire.</summary>
public enum RespType : byte
{
    None = 0,
    SimpleString = (byte)'+',
    Error = (byte)'-',
    Integer = (byte)':',
    BulkString = (byte)'$',
    Array = (byte)'*',
    Null = (byte)'_',
    Boolean = (byte)'#',
    Double = (byte)',',
    BigNumber = (byte)'(',
    BulkError = (byte)'!',
    VerbatimString = (byte)'=',
    Map = (byte)'%',
    Set = (byte)'~',
    Push = (byte)'>',

    /// <summary>A map of metadata that precedes the value it describes.</summary>
    Attribute = (byte)'|',
}
