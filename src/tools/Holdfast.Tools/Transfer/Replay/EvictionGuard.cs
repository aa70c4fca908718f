using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Keeps commands from recreating an evicted key with only a part of its value. A command doesn't show whether its key existed before, so
/// this remembers which keys should exist, and makes each transaction depend on those that it builds on. A command that builds on an
/// evicted key is replaced by the deletion of the keys that it writes. Not thread-safe.
/// </summary>
internal sealed class EvictionGuard(IReplayTarget target, EvictionReport evictions) : IReplayTarget
{
    private static readonly RedisReply Skipped = new(RespType.SimpleString, Word("OK"), []);

    private KeyLedger? _ledger;
    private bool _hasNoticed;

    /// <summary>Whether it checks the commands. It does only if it has seen all writes since <see cref="Begin"/>.</summary>
    public bool IsOn => _ledger is not null;

    /// <summary>Call it before the first write of a transfer. It costs nothing if the cluster has no eviction policy.</summary>
    public void Begin() => _ledger = evictions.MayEvict ? new KeyLedger() : null;

    /// <summary>Stops checking.</summary>
    public void End() => _ledger = null;

    /// <summary>Records a key that was written without a command.</summary>
    public void Add(SourceKey key) => _ledger?.Set(key, exists: true);

    /// <summary>Whether one of the keys was evicted. If not, they were also intact at any earlier read.</summary>
    public async Task<bool> HasLostAsync(IEnumerable<SourceKey> keys, CancellationToken cancellationToken)
    {
        foreach (SourceKey key in keys.Where(key => _ledger?.Contains(key) == true))
        {
            if ((await target.CallAsync(key.Database, [[Word("EXISTS"), key.Bytes]], cancellationToken))[0] is { Text: "0" })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Call it before a SWAPDB is emulated.</summary>
    public void PrepareSwap(ReplayCommand swap) => _ledger?.ApplyToDatabases(swap);

    /// <inheritdoc/>
    public async Task<ReplayOutcome> ApplyAsync(
        IReadOnlyList<ReplayCommand> commands, ReplayPosition? after, CancellationToken cancellationToken)
    {
        if (_ledger is not { } ledger || commands.Count == 0)
        {
            return await target.ApplyAsync(commands, after, cancellationToken);
        }

        HashSet<SourceKey> required = [.. commands.SelectMany(command => CommandKeys.Of(command).Inputs).Where(ledger.Contains)];
        List<SourceKey> absent = [];
        while (true)
        {
            var plan = new Plan(commands, absent);
            plan.Sent[0] = plan.Sent[0] with { Requires = [.. required] };
            ReplayOutcome outcome = await target.ApplyAsync(plan.Sent, after, cancellationToken);
            if (outcome.Absent is { } found)
            {
                absent.AddRange(found);
                required.ExceptWith(found);
                Notice();
            }
            else if (outcome.Replies is not { } replies)
            {
                int refused = plan.Origins.ElementAtOrDefault(outcome.RetryCount);
                return new ReplayOutcome(null, outcome.RetryCount < plan.Origins.Count ? refused : commands.Count / 2);
            }
            else
            {
                plan.Record(ledger, replies);
                return new ReplayOutcome(replies.Count == 0 ? [] : [.. plan.Places.Select(place => place < 0 ? Skipped : replies[place])]);
            }
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<RedisReply>> CallAsync(
        int database, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken)
    {
        IReadOnlyList<RedisReply> replies = await target.CallAsync(database, commands, cancellationToken);
        foreach (ReplayCommand command in IsOn ? commands.Select(words => new ReplayCommand(words, database)) : [])
        {
            _ledger!.ApplyToDatabases(command);
            Array.ForEach(CommandKeys.Of(command).Outputs, Add);
        }

        return replies;
    }

    /// <inheritdoc/>
    public bool IsOwn(SourceKey key) => target.IsOwn(key);

    /// <inheritdoc/>
    public void CheckFailure(ReplayCommand command, string error) => target.CheckFailure(command, error);

    /// <summary>An evicted key is found again with each of its commands, so only the first counts.</summary>
    private void Notice()
    {
        if (!_hasNoticed)
        {
            _hasNoticed = true;
            evictions.AddNoticed();
        }
    }

    /// <summary>A transaction without the commands that build on absent keys, and with an EXISTS for each key that it may remove.</summary>
    private sealed class Plan
    {
        private readonly IReadOnlyList<ReplayCommand> _commands;

        /// <summary>Whether each written key should exist afterwards; null if that takes a probe.</summary>
        private readonly Dictionary<SourceKey, bool?> _written = [];
        private readonly List<SourceKey> _probed;

        public Plan(IReadOnlyList<ReplayCommand> commands, List<SourceKey> absent)
        {
            _commands = commands;
            var lost = new MissingKeys();
            lost.Add(absent);
            foreach ((int index, ReplayCommand command) in commands.Index())
            {
                var keys = CommandKeys.Of(command);
                SourceKey[] written = [.. keys.Outputs.Concat(keys.Removed).Where(key => key.Problem is null)];
                bool isSkipped = lost.Track(command) && written.Length > 0;
                Places.Add(isSkipped ? -1 : Sent.Count);
                Sent.AddRange(isSkipped ? written.Select(key => new ReplayCommand([Word("DEL"), key.Bytes], key.Database)) : [command]);
                Origins.AddRange(Enumerable.Repeat(index, Sent.Count - Origins.Count));

                // A probe also tells what a flush has left of the keys before it.
                foreach (SourceKey key in command.IsFlush ? [.. _written.Keys] : written)
                {
                    _written[key] = command.Name is "DEL" or "UNLINK" ? false
                        : command.Name == "SET" && keys.Inputs.Length == 0 ? true : null;
                }
            }

            foreach (SourceKey key in lost.All)
            {
                _written[key] = true;
            }

            _probed = [.. _written.Where(key => key.Value is null).Select(key => key.Key)];
            Sent.AddRange(_probed.Select(key => new ReplayCommand([Word("EXISTS"), key.Bytes], key.Database)));
        }

        public List<ReplayCommand> Sent { get; } = [];

        /// <summary>For each command its index in <see cref="Sent"/>; -1 if it is skipped.</summary>
        public List<int> Places { get; } = [];

        /// <summary>For each entry of <see cref="Sent"/> before the probes, the index of its command.</summary>
        public List<int> Origins { get; } = [];

        /// <summary>If the replies were lost, the probed keys count as existing: at worst one is then taken for evicted.</summary>
        public void Record(KeyLedger ledger, IReadOnlyList<RedisReply> replies)
        {
            foreach (ReplayCommand command in _commands)
            {
                ledger.ApplyToDatabases(command);
            }

            foreach ((SourceKey key, RedisReply reply) in _probed.Zip(replies.Skip(Origins.Count)))
            {
                _written[key] = reply.Text != "0";
            }

            foreach ((SourceKey key, bool? exists) in _written)
            {
                ledger.Set(key, exists ?? true);
            }
        }
    }
}
