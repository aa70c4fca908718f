using System.Text;

namespace Holdfast.Api.Tests;

public sealed class StoredErrorsTests
{
    // Released versions store these bytes in sessions, so a changed text makes replicas diverge during an upgrade.
    [Fact]
    public void Stored_texts_are_frozen_and_each_has_an_explanation()
    {
        Check("the result would be longer than 32 MiB: ask for parts of it", StoredErrors.ResultTooLong);
        Check("the values of all keys together exceed 64 MiB", StoredErrors.ValuesTooLarge);
        Check("earlier commands of the transaction have read and copied 64 MiB of values, which is the limit", StoredErrors.BudgetUsed);
        Check("the strings are too long for LCS: their lengths multiplied are at most 16777216", StoredErrors.LcsTooLong);
        Check("the elements have more than 2 GiB together, which is too much to sort", StoredErrors.SortTooLarge);
        Check("the command needs too much working memory", StoredErrors.WorkMemoryExceeded);
        Check("the key holds more than 24 MiB, which one change can't take elsewhere", StoredErrors.KeyTooLarge);
        Check("the log is of a type that this version doesn't know", StoredErrors.EditTypeUnknown);
        Check("the log can't be read, or is of another state of the key", StoredErrors.EditMismatch);
        Check("the name of a group or consumer has at most 1024 bytes", StoredErrors.NameTooLong);
        Assert.Equal("the key has more than 200000 elements, which are too many to sort", SortedElements.TooMany);

        static void Check(string released, ReadOnlySpan<byte> stored)
        {
            Assert.Equal(released, Encoding.UTF8.GetString(stored));
            Assert.NotEqual(released, Encoding.UTF8.GetString(StoredErrors.Explain(stored)));
        }
    }

    [Fact]
    public void The_text_for_a_result_over_the_budget_is_frozen() => Assert.Equal(
        "the reply would be longer than the node's buffer limit of 8388608 bytes; "
        + "request less at a time, give the node more memory, or raise --max-buffer-memory",
        Encoding.UTF8.GetString(StoredErrors.ResultOverBudget(8 << 20)));

    [Fact]
    public void The_errors_for_long_strings_and_long_replies_are_recognized_and_not_confused()
    {
        byte[][] strings = [LimitErrors.StringWouldGrow.ToArray(), Encoding.UTF8.GetBytes(LimitErrors.StringTooLong(11, 10))];
        byte[][] replies =
        [
            StoredErrors.ResultTooLong.ToArray(), StoredErrors.Explain(StoredErrors.ResultTooLong).ToArray(),
            StoredErrors.ResultOverBudget(1), Encoding.UTF8.GetBytes(LimitErrors.ReplyTooLong),
        ];
        byte[][] all = [.. strings, .. replies, LimitErrors.AppliedReplyTooLong.ToArray(), StoredErrors.ValuesTooLarge.ToArray()];

        Assert.Equal(strings, all.Where(static detail => StoredErrors.IsStringTooLong(detail)));
        Assert.Equal(replies, all.Where(static detail => StoredErrors.IsReplyTooLong(detail)));
    }

    [Fact]
    public void Other_texts_are_shown_unchanged() =>
        Assert.Equal("syntax error", Encoding.UTF8.GetString(StoredErrors.Explain("syntax error"u8)));
}
