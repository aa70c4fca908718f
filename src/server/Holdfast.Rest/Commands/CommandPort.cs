using Holdfast.Access;

namespace Holdfast.Rest.Commands;

/// <summary>
/// Carries out commands of the Redis protocol in their order and gives a reply for each, all as RESP2 has them. What has no reply was not carried out. Any
/// thread may call.
/// </summary>
/// <param name="login">For whom the caller asks.</param>
/// <param name="commands">The commands, each an array of bulk strings.</param>
/// <param name="database">The database. Unless it is 0, the first reply is that of its SELECT, and nothing runs if that fails.</param>
/// <param name="isTransaction">Whether they are one change: their replies stand between those of MULTI and EXEC.</param>
/// <param name="timeoutMs">The deadline of what each asks of the store; zero is the default.</param>
/// <param name="cancellation">Ends the call. What was begun may still take effect.</param>
/// <returns>The replies. The task is cancelled when somebody else ended the call.</returns>
public delegate Task<ReadOnlyMemory<byte>> CommandPort(
    Login login, ReadOnlyMemory<byte> commands, int database, bool isTransaction, uint timeoutMs, CancellationToken cancellation);
