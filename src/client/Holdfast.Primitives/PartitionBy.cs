namespace Holdfast.Primitives;

/// <summary>Which part of a key decides its slot. Fixed when a cluster is created.</summary>
public enum PartitionBy : byte
{
    /// <summary>The hash tag when there is one, else the whole key.</summary>
    Key = 0,

    /// <summary>The hash tag when there is one, else what is before the first <c>/</c> unless that is empty, else the whole key.</summary>
    FirstLevel = 1,
}
