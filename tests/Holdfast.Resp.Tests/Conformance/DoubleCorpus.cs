using System.Globalization;

namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Commands that read doubles in every notation, and turn those of every size and length into text.</summary>
internal static class DoubleCorpus
{
    private const string Convert = "local out = {} for i, text in ipairs(ARGV) do redis.call('SET', 'n', tonumber(text)) "
        + "out[i] = {redis.call('GET', 'n'), {double = tonumber(text)}} end return out";

    // Only texts that Redis 7.4 and 8 read alike.
    private const string Notations = "0 -0 -1 .5 5. . 1e inf -Infinity nan 1e17 1e400 -1e400 1e-400 0e400 1e5000 1e-5000 0x10 -0X1.8p3 "
        + "0x.8 0x 0x1p 0x1e3 0x1.2.3 -0x0 0x1p-1074 0x1p1024 0x1p16384 0x1p-16446 0x1.00000000000008 0x1.000000000000080000000001";

    private static readonly string[] Readers =
    [
        "ZADD a $ m;ZSCAN a 0", "ZINCRBY a $ m", "ZADD a -1 m 0 n 16 o inf p;ZCOUNT a ($ inf;ZRANGE a -inf $ BYSCORE",
        "ZADD a -1 m 0 n inf o;ZUNION 1 a WEIGHTS $ WITHSCORES;ZINTER 2 a a WEIGHTS 1 $ WITHSCORES",
        "ZADD a -1 m 0 n inf o;ZINTER 2 a a WEIGHTS -1 $ AGGREGATE MAX WITHSCORES;ZUNIONSTORE a 1 a WEIGHTS $;ZSCAN a 0",
        "INCRBYFLOAT a $", "HSET a f $;HINCRBYFLOAT a f 1", "RPUSH a 3 $ -2;SORT a", "RPUSH a x;BLPOP a $",
        "GEOADD a 1 1 m;GEORADIUS a 1 2 $ km", "ZADD a 5 m 5 n;ZADD a $ m;GEOHASH a m;GEOPOS a m;GEODIST a m n",
    ];

    public static IEnumerable<string> Lines(int seed)
    {
        foreach (string[] numbers in Numbers(new Random(seed)).Chunk(100))
        {
            string members = string.Join(' ', numbers.Select(static (number, i) => $"{number} m{i}"));
            yield return $"DEL z\r\nZADD z {members}\r\nZRANGE z 0 -1 WITHSCORES\r\nZSCAN z 0";
            yield return $"EVAL \"{Convert}\" 0 {string.Join(' ', numbers)}";
        }

        foreach (string number in Notations.Split(' '))
        {
            foreach (string reader in Readers)
            {
                string commands = reader.Replace("$", number, StringComparison.Ordinal);
                yield return $"DEL a;{commands}".Replace(";", "\r\n", StringComparison.Ordinal);
            }
        }

        yield return $"EVAL \"{Convert}\" 0 0 -0 inf -inf nan";
        yield return "ZADD zero -0 a\r\nZSCORE zero a\r\nZSCAN zero 0\r\nZINCRBY zero -0 b";
        yield return "ZADD large " + string.Join(' ', Enumerable.Range(0, 200).Select(static i => $"{i}.1e{(i % 50) - 25} m{i}"));
        for (int i = 0; i < 200; i++)
        {
            yield return $"ZSCAN large 0 COUNT 1000 MATCH m{i}\r\nZSCORE large m{i}";
        }
    }

    private static IEnumerable<string> Numbers(Random random)
    {
        static string Text(double number) => number.ToString("R", CultureInfo.InvariantCulture);
        for (int exponent = -1073; exponent <= 1023; exponent++)
        {
            double power = Math.ScaleB(1, exponent);
            yield return Text(Math.BitDecrement(power));
            yield return Text(power);
            yield return Text(-Math.BitIncrement(power));
        }

        for (int i = 0; i < 30_000; i++)
        {
            yield return Text(BitConverter.Int64BitsToDouble(random.NextInt64(1, 0x7FF0_0000_0000_0000)));
            yield return Text((random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-10, 30)));
            yield return $"{random.NextInt64(1, (long)Math.Pow(10, random.Next(1, 18)))}e{random.Next(-25, 25)}";
        }
    }
}
