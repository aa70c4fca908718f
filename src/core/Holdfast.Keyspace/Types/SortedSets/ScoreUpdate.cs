using System.Text;

namespace Holdfast.Keyspace;

/// <summary>What ZADD does with members, and what it says of that.</summary>
internal sealed class ScoreUpdate
{
    private bool _onlyNew;
    private bool _onlyPresent;
    private bool _onlyHigher;
    private bool _onlyLower;
    private bool _countsChanges;
    private bool _isLegacy;
    private long _added;
    private long _changed;
    private double? _score;

    /// <summary>Whether scores are added to those that members have.</summary>
    public bool IsIncrement { get; init; }

    /// <summary>One that was read elsewhere.</summary>
    public static ScoreUpdate Of(bool onlyNew, bool onlyPresent, bool countsChanges) =>
        new() { _onlyNew = onlyNew, _onlyPresent = onlyPresent, _countsChanges = countsChanges };

    /// <summary>Reads the words before the first score.</summary>
    public static bool TryReadOptions(ref CallContext call, out ScoreUpdate update, out ApplyStatus status)
    {
        bool onlyNew = false, onlyPresent = false, onlyHigher = false, onlyLower = false, countsChanges = false, isIncrement = false;
        for (CallContext ahead = call; ahead.ArgumentsLeft > 0; call = ahead)
        {
            ReadOnlySpan<byte> word = ahead.Next();
            if (Ascii.EqualsIgnoreCase(word, "nx"u8))
            {
                onlyNew = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "xx"u8))
            {
                onlyPresent = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "gt"u8))
            {
                onlyHigher = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "lt"u8))
            {
                onlyLower = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "ch"u8))
            {
                countsChanges = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "incr"u8))
            {
                isIncrement = true;
            }
            else
            {
                break;
            }
        }

        update = new ScoreUpdate
        {
            _onlyNew = onlyNew,
            _onlyPresent = onlyPresent,
            _onlyHigher = onlyHigher,
            _onlyLower = onlyLower,
            _countsChanges = countsChanges,
            _isLegacy = call.Rules.HasLegacyFloats,
            IsIncrement = isIncrement,
        };
        status = call.ArgumentsLeft == 0 || call.ArgumentsLeft % 2 != 0 ? call.RefuseSyntax()
            : onlyNew && onlyPresent ? call.Refuse("XX and NX options at the same time are not compatible"u8)
            : (onlyHigher && onlyNew) || (onlyLower && onlyNew) || (onlyHigher && onlyLower) ? call.Refuse("GT, LT, and/or NX options at the same time are not compatible"u8)
            : isIncrement && call.ArgumentsLeft > 2 ? call.Refuse("INCR option supports a single increment-element pair"u8)
            : ApplyStatus.Applied;
        return status == ApplyStatus.Applied;
    }

    /// <summary>Gives a member a score, if the options say so; false when that is no number.</summary>
    public bool Apply(SortedSetEdit set, ReadOnlySpan<byte> member, double score)
    {
        bool isThere = set.TryGetScore(member, out double present);
        score = IsIncrement && isThere ? present + score : score;
        if (double.IsNaN(score))
        {
            // With NX, Redis skips an existing member before it adds.
            return _onlyNew && !_isLegacy;
        }

        bool passes = isThere ? !_onlyNew && !(_onlyHigher && score <= present) && !(_onlyLower && score >= present) : !_onlyPresent;
        if (passes)
        {
            _score = score;
            _added += isThere ? 0 : 1;
            _changed += isThere && score != present ? 1 : 0;
            set.Put(member, score, isThere, present);
        }

        return true;
    }

    /// <summary>Writes the score, or how many members were added, with CH also those that changed.</summary>
    public void WriteResult(in CallContext call)
    {
        if (!IsIncrement)
        {
            call.Result.Integer(_added + (_countsChanges ? _changed : 0));
        }
        else if (_score is { } score)
        {
            call.Result.Double(score);
        }
        else
        {
            call.Result.Null();
        }
    }
}
