using Holdfast.Primitives;
using Holdfast.Search.Aggregation;

namespace Holdfast.Search.Hybrid;

/// <summary>A hit of one of the two searches, and how good it is there.</summary>
internal readonly record struct ScoredHit(Hit Hit, double Score);

/// <summary>A key that one or both searches have found.</summary>
internal sealed record FusedHit(Hit Hit)
{
    public double Score { get; set; }

    public double? TextScore { get; set; }

    public double? VectorScore { get; set; }
}

/// <summary>The <c>COMBINE</c> clause of <c>FT.HYBRID</c>: it makes one ranking of two.</summary>
internal sealed class Fusion
{
    private const int MaxWindow = 1_000_000;
    private const int BytesPerHit = 192;
    private const double DefaultTextWeight = 0.3;
    private const double DefaultVectorWeight = 0.7;

    private bool _isLinear;
    private double _constant = 60;
    private double? _textWeight;
    private double? _vectorWeight;

    /// <summary>The number of hits that are merged from each search.</summary>
    public int Window { get; private set; } = 20;

    public byte[]? ScoreName { get; private set; }

    public void Read(ArgumentCursor arguments)
    {
        string method = arguments.TakeKeyword("COMBINE");
        _isLinear = method is "RRF" or "LINEAR" ? method == "LINEAR" : throw new SearchException($"Unknown COMBINE method `{method}`");
        var options = new ArgumentCursor(arguments.TakeList(method));
        while (options.HasMore)
        {
            ReadOption(options.TakeKeyword(), options);
        }

        if (_textWeight.HasValue != _vectorWeight.HasValue)
        {
            throw new SearchException($"Missing value for {(_textWeight is null ? "ALPHA" : "BETA")}");
        }

        ScoreName = arguments.TryTake("YIELD_SCORE_AS") ? arguments.Take("YIELD_SCORE_AS") : ScoreName;
    }

    /// <summary>Takes and returns hits with the best first. Keys break ties.</summary>
    public List<FusedHit> Fuse(IEnumerable<ScoredHit> byText, IEnumerable<ScoredHit> byVector, AggregateRun run)
    {
        Dictionary<byte[], FusedHit> byKey = new(BytesComparer.Instance);
        foreach ((int rank, ScoredHit hit) in byText.Index())
        {
            Add(hit, rank, _textWeight ?? DefaultTextWeight).TextScore = hit.Score;
        }

        foreach ((int rank, ScoredHit hit) in byVector.Index())
        {
            Add(hit, rank, _vectorWeight ?? DefaultVectorWeight).VectorScore = hit.Score;
        }

        List<FusedHit> fused = [.. byKey.Values];
        fused.Sort(static (x, y) =>
            y.Score.CompareTo(x.Score) is not 0 and var order ? order : x.Hit.Key.AsSpan().SequenceCompareTo(y.Hit.Key.AsSpan()));
        return fused;

        FusedHit Add(ScoredHit hit, int rank, double weight)
        {
            byte[] key = [.. hit.Hit.Key];
            run.Keep(BytesPerHit + key.Length);
            run.Work(BytesPerHit + key.Length);
            FusedHit both = byKey[key] = byKey.GetValueOrDefault(key) ?? new FusedHit(hit.Hit);
            both.Score += _isLinear ? weight * hit.Score : 1 / (_constant + rank + 1);
            return both;
        }
    }

    private static double TakeFinite(string option, ArgumentCursor arguments, double min = double.MinValue) =>
        arguments.TakeNumber(option) is var number && number >= min && double.IsFinite(number)
            ? number
            : throw ArgumentCursor.Invalid(option, "Value is outside acceptable bounds");

    private void ReadOption(string option, ArgumentCursor arguments)
    {
        switch (option)
        {
            case "WINDOW":
                Window = arguments.TakeInteger(option, 1, MaxWindow);
                break;
            case "YIELD_SCORE_AS":
                ScoreName = arguments.Take(option);
                break;
            case "CONSTANT" when !_isLinear:
                _constant = TakeFinite(option, arguments, min: 0);
                break;
            case "ALPHA" when _isLinear:
                _textWeight = TakeFinite(option, arguments);
                break;
            case "BETA" when _isLinear:
                _vectorWeight = TakeFinite(option, arguments);
                break;
            default:
                throw new SearchException($"Unknown argument `{option}` in {(_isLinear ? "LINEAR" : "RRF")}");
        }
    }
}
