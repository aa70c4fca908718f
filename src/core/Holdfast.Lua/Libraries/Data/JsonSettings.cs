namespace Holdfast.Lua;

/// <summary>What scripts may set about cjson. The next run finds the defaults again.</summary>
internal sealed class JsonSettings
{
    /// <summary>The depth that encoder and decoder never exceed, as they recurse.</summary>
    internal const int MaxDepth = 1000;

    internal bool ConvertSparse;
    internal int SparseRatio;
    internal int SparseSafe;
    internal int EncodeDepth;
    internal int DecodeDepth;
    internal int Precision;
    internal bool KeepBuffer;
    internal bool DecodeInvalid;

    /// <summary>0: refuse, 1: write as C does, 2: write null.</summary>
    internal int EncodeInvalid;

    internal JsonSettings() => Restore();

    internal void Restore()
    {
        ConvertSparse = false;
        SparseRatio = 2;
        SparseSafe = 10;
        EncodeDepth = DecodeDepth = MaxDepth;
        Precision = 14;
        KeepBuffer = DecodeInvalid = true;
        EncodeInvalid = 0;
    }
}
