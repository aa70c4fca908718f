namespace Holdfast.Api;

/// <summary>How a request on keys is executed.</summary>
public enum RequestStrategy
{
    /// <summary>All its keys are in one partition: one log entry, or one confirmed read.</summary>
    Direct,

    /// <summary>It only reads, from several partitions. Revisions validate the result.</summary>
    Read,

    /// <summary>It writes to several partitions, and no data flows between them: a two-phase commit of its commands.</summary>
    Independent,

    /// <summary>A script, a flush, or a command with data flow across partitions: its effects are computed first.</summary>
    Computed,
}
