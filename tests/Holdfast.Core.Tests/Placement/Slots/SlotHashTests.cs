using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Slots;

/// <summary>Data lies where these say: a failure here is never fixed by changing the expectation.</summary>
public class SlotHashTests
{
    [Fact]
    public void The_checksum_is_CRC16_XMODEM() => Assert.Equal(0x31C3, SlotHash.Crc16("123456789"u8));

    [Fact]
    public void The_checksum_equals_the_bitwise_one_at_every_length()
    {
        var random = new Random(1);
        for (int round = 0; round < 4_000; round++)
        {
            byte[] data = new byte[round % 41];
            random.NextBytes(data);
            int crc = 0;
            foreach (byte b in data)
            {
                crc ^= b << 8;
                for (int bit = 0; bit < 8; bit++)
                {
                    crc = ((crc << 1) ^ ((crc & 0x8000) != 0 ? 0x1021 : 0)) & 0xFFFF;
                }
            }

            Assert.Equal(crc, SlotHash.Crc16(data));
        }
    }

    [Fact]
    public void The_slot_is_that_of_the_partition_key_wherever_the_braces_are()
    {
        var random = new Random(1);
        byte[] rare = [(byte)'{', (byte)'}', (byte)'/', (byte)'z', 0, 0xFB];
        for (int round = 0; round < 20_000; round++)
        {
            byte[] key = new byte[round % 41];
            random.NextBytes(key);
            for (int i = key.Length == 0 ? 0 : random.Next(6); i > 0; i--)
            {
                key[random.Next(key.Length)] = rare[random.Next(rare.Length)];
            }

            PartitionBy by = round % 4 == 0 ? PartitionBy.FirstLevel : PartitionBy.Key;
            Assert.Equal(SlotHash.Crc16(SlotHash.PartitionKey(key, by)) % Slot.Count, SlotHash.Of(key, by).Value);
        }
    }

    [Theory]
    [InlineData("123456789", 12739)]
    [InlineData("foo", 12182)]
    [InlineData("bar", 5061)]
    [InlineData("hello", 866)]
    [InlineData("", 0)]
    public void Slots_are_those_of_Redis_Cluster(string key, ushort slot) =>
        Assert.Equal(new Slot(slot), SlotHash.Of(Encoding.UTF8.GetBytes(key)));

    [Theory]
    [InlineData("{user1000}.following", "user1000")]
    [InlineData("foo{}{bar}", "foo{}{bar}")]
    [InlineData("foo{{bar}}zap", "{bar")]
    [InlineData("foo{bar}{zap}", "bar")]
    [InlineData("foo{bar", "foo{bar")]
    [InlineData("}foo{", "}foo{")]
    [InlineData("}{a}", "a")]
    [InlineData("users/42/name", "users/42/name")]
    public void The_first_hash_tag_decides_unless_it_is_empty(string key, string partitionKey) =>
        Assert.Equal(partitionKey, Encoding.UTF8.GetString(SlotHash.PartitionKey(Encoding.UTF8.GetBytes(key))));

    [Theory]
    [InlineData("users/42/name", "users")]
    [InlineData("users", "users")]
    [InlineData("users/", "users")]
    [InlineData("/users/42", "/users/42")]
    [InlineData("users/{42}/name", "42")]
    [InlineData("users/{}/name", "users")]
    public void By_first_level_the_tag_wins_then_the_first_level(string key, string partitionKey)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        Assert.Equal(partitionKey, Encoding.UTF8.GetString(SlotHash.PartitionKey(bytes, PartitionBy.FirstLevel)));
        Assert.Equal(SlotHash.Of(Encoding.UTF8.GetBytes(partitionKey)), SlotHash.Of(bytes, PartitionBy.FirstLevel));
    }
}
