using Holdfast.Client;
using Holdfast.Workbench.Processes;

namespace Holdfast.Workbench.Verify;

/// <summary>What a verification needs from the program that runs it.</summary>
/// <param name="Out">Receives the timeline and the verdict.</param>
/// <param name="Clock">The clock.</param>
/// <param name="Connect">Creates a client, which the caller disposes.</param>
/// <param name="Program">The command that starts <c>holdfast</c>, without a subcommand.</param>
public sealed record VerifyHost(
    TextWriter Out, TimeProvider Clock, Func<HoldfastClientOptions, IHoldfastClient> Connect, ProcessCommand Program);
