using System.Security.Cryptography;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Users;

/// <summary>A secret that is made for a user: the cluster keeps its hash, and who asked for it is told the text.</summary>
internal readonly record struct NewSecret(string Text, SecretRecord Record)
{
    private const string DefaultName = "main";
    private const int MaxNameLength = 128;

    /// <summary>Makes one, or says what is wrong with what is asked.</summary>
    public static Problem? Make(NewSecretBody? asked, long nowMs, out NewSecret made)
    {
        made = default;
        string name = asked?.Name ?? DefaultName;
        if (name.Length is 0 or > MaxNameLength || name.Any(static letter => char.IsWhiteSpace(letter) || char.IsControl(letter)))
        {
            return Problem.Of(FaultCode.BadRequest, $"A secret's name must have 1 to {MaxNameLength} characters and no spaces.");
        }

        if (asked?.Ttl is { Milliseconds: <= 0 })
        {
            return Problem.InvalidTimeToLive(
                "'ttl' must be a positive number of milliseconds, or a string with a unit ('ms', 's', 'm', 'h' or 'd') such as \"90d\".");
        }

        string text = SecretText.Of(RandomNumberGenerator.GetBytes(SecretText.RandomBytes));
        long endsMs = asked?.Ttl is { } ttl ? nowMs + ttl.Milliseconds : 0;
        made = new NewSecret(text, new SecretRecord(name, SecretText.Hash(text).ToString(), nowMs, endsMs));
        return null;
    }
}
