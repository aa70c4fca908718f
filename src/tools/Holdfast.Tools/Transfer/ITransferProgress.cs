namespace Holdfast.Transfer;

/// <summary>Receives what a long-running migration reports to its operator.</summary>
internal interface ITransferProgress
{
    /// <summary>Reports an event, such as a finished copy or a retry. Every line is shown.</summary>
    void Log(string line);

    /// <summary>Reports the current state. It replaces the previous one, and may be dropped.</summary>
    void ShowStatus(string status);
}
