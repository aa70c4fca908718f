namespace Holdfast.Access.Tests.Logins;

public sealed class BrowserSessionTests
{
    private static readonly BrowserSession Session = new("spiffe://x/ada.é", 1_000, 2_000);

    [Fact]
    public void What_was_signed_is_read_by_the_same_key_alone()
    {
        string text = Session.Sign("key"u8);

        Assert.Equal(Session, BrowserSession.Read(text, "key"u8));
        Assert.Null(BrowserSession.Read(text, "other"u8));
        Assert.Null(BrowserSession.Read(text, default));
    }

    [Fact]
    public void Text_of_which_any_character_is_another_is_none()
    {
        string text = Session.Sign("key"u8);
        for (int i = 0; i < text.Length; i++)
        {
            Assert.Null(BrowserSession.Read(text.Remove(i, 1), "key"u8));
            Assert.Null(BrowserSession.Read(text.Remove(i, 1).Insert(i, text[i] == '0' ? "1" : "0"), "key"u8));
        }

        Assert.All(["", ".", "...", "a.b.c.d"], static text => Assert.Null(BrowserSession.Read(text, "key"u8)));
    }
}
