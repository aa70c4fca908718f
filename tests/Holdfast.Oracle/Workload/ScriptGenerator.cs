namespace Holdfast.Oracle.Workload;

/// <summary>Makes scripts: lists of random calls, and programs whose writes depend on what they read.</summary>
internal sealed class ScriptGenerator(Random random, RoundKeys keys, CommandGenerator commands)
{
    private static readonly Dictionary<char, string[]> Programs = new()
    {
        [KeyFamily.Strings.Letter] =
        [
            "local a, b = redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2]) "
                + "redis.call('MSET', KEYS[1], b or ARGV[1], KEYS[2], a or 0.1) return {a, b}",
            "if redis.call('EXISTS', KEYS[1]) == 1 then return redis.call('DEL', KEYS[2]) end return redis.call('SET', KEYS[2], ARGV[1])",
            "redis.call('SET', KEYS[1], ARGV[1]) redis.call('DEL', KEYS[2]) return redis.error_reply('FAILED after writing')",
        ],
        [KeyFamily.Lists.Letter] =
        [
            "local job = redis.call('RPOP', KEYS[1]) if job then redis.call('LPUSH', KEYS[2], job) end return job",
            "local short = redis.call('LLEN', KEYS[1]) < redis.call('LLEN', KEYS[2]) and 1 or 2 "
                + "return redis.call('RPUSH', KEYS[short], ARGV[1])",
        ],
        [KeyFamily.Hashes.Letter] = ["return redis.call('HSET', KEYS[2], 'a', redis.call('HLEN', KEYS[1]) * 19.99)"],
        [KeyFamily.Sets.Letter] =
        [
            "if redis.call('SISMEMBER', KEYS[1], 'a') == 1 then return redis.call('SREM', KEYS[2], 'a') end "
                + "return redis.call('SADD', KEYS[2], 'a')",
        ],
        [KeyFamily.SortedSets.Letter] =
        [
            "local due = redis.call('ZPOPMIN', KEYS[1]) if due[1] then redis.call('ZADD', KEYS[2], due[2] * 1.1, due[1]) end return due",
        ],
    };

    /// <summary>A script that makes the calls and returns their replies. It leaves some keys undeclared.</summary>
    public Command Calling(params Command[] calls)
    {
        string[] used = [.. calls.SelectMany(call => call.Keys).Distinct()];
        string[] declared = [.. used.Where(_ => random.Chance(0.85))];
        List<string> arguments = [];
        IEnumerable<string> texts = calls.Select(call => $"redis.pcall({string.Join(", ", call.Words.Select(Argument))})");
        string lua = $"return {{{string.Join(", ", texts)}}}";
        return Command.Script(lua, declared, [.. arguments]) with
        {
            Keys = used,
            Calls = calls,
            Tags = [.. calls.SelectMany(call => call.Tags)],
        };

        string Argument(string word)
        {
            if (word.Length > 100)
            {
                arguments.Add(word);
                return $"ARGV[{arguments.Count}]";
            }

            return Array.IndexOf(declared, word) is >= 0 and int index ? $"KEYS[{index + 1}]" : $"'{word}'";
        }
    }

    public Command Next()
    {
        KeyFamily family = random.Pick(keys.Families);
        if (Programs.TryGetValue(family.Letter, out string[]? programs) && random.Chance(0.4))
        {
            string[] chosen = keys.Of(family);
            random.Shuffle(chosen);
            return Command.Script(random.Pick(programs), chosen[..2], commands.Value());
        }

        Command script = Calling([.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => commands.Next(_ => true))]);

        // Only Redis refuses PFCOUNT in a read-only script, as the guarantees say.
        bool isRead = script.Calls.All(call => call.IsRead && call.Name != "PFCOUNT");
        return isRead ? script with { Words = ["EVAL_RO", .. script.Words[1..]] } : script;
    }

    /// <summary>A script that publishes the value of one or two counters, after it has incremented or read them.</summary>
    public Command Publishing(string tag)
    {
        string[] counters = keys.Counters;
        random.Shuffle(counters);
        counters = counters[..random.Next(1, 3)];
        IEnumerable<string> values =
            counters.Select((_, i) => $"(redis.call('{random.Pick(["INCR", "INCR", "GET"])}', KEYS[{i + 1}]) or 0)");
        string lua = $"local n = {string.Join(" .. '/' .. ", values)} redis.call('PUBLISH', ARGV[1], '{tag}:' .. n) return n";
        return Command.Script(lua, counters, keys.Channel) with { Tags = [tag] };
    }
}
