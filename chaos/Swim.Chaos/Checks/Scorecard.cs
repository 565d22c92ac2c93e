using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Chaos;

/// <summary>What one run showed; the last line of chaos/run.sh.</summary>
internal sealed record Scorecard(string Scenario, bool Ok, [property: JsonPropertyName("scorecard")] Scores Scores)
{
    /// <summary>What was counted to show that the fault happened; of a soak, how many rounds each fault had.</summary>
    public Dictionary<string, long>? Proof { get; init; }

    /// <summary>One from each line.</summary>
    public static IReadOnlyList<Scorecard> Read(string path) =>
        [.. File.ReadLines(path).Select(static line => JsonSerializer.Deserialize(line, ScorecardJson.Default.Scorecard)!)];

    /// <summary>With the proof in a file of lines <c>NAME COUNT</c>.</summary>
    public Scorecard WithProof(string path)
    {
        var lines = File.ReadLines(path).Select(static line => line.Split(' '));
        var proof = lines.ToDictionary(static words => words[0], static words => long.Parse(words[1], CultureInfo.InvariantCulture));
        return this with { Proof = proof.Count == 0 ? null : proof };
    }

    /// <summary>With what the comparison of the owners showed.</summary>
    public Scorecard With(OwnersVerdict owners) => this with { Ok = Ok && owners.IsOk, Scores = Scores with { Owners = owners } };

    public string ToJson() => JsonSerializer.Serialize(this, ScorecardJson.Default.Scorecard);
}

/// <summary>The counts of one run.</summary>
/// <param name="Submitted">Workflows that the load tried to submit.</param>
/// <param name="Acked">Those that some node acked. All that is promised is promised for these.</param>
/// <param name="Refused">Those that no node acked.</param>
/// <param name="Lost">Acked, and not found or not in the state that its kind ends in on some node in the end. Must be 0.</param>
/// <param name="Poisoned">Acked, and rightly failed on every node: see <see cref="Poisoning"/>. These are not lost.</param>
/// <param name="WrongOutput">Acked, and answering something else than they must. Must be 0.</param>
/// <param name="Disagreeing">Acked, and shown differently by two nodes in the end. Must be 0.</param>
/// <param name="ManyIds">Keys that were answered with two workflow ids. Must be 0.</param>
/// <param name="DoubleEffects">Effects that the sink took more than once, under several keys. Must be 0.</param>
/// <param name="MissingEffects">Effects of acked workflows that the sink never saw. Must be 0.</param>
/// <param name="RepeatedRuns">Runs of a program beyond the first of its task: execution is at least once.</param>
/// <param name="StaleRejected">Runs of an attempt after a later one had reached the sink: the sink knew their key and took no effect again.</param>
/// <param name="ToldRuns">Of these runs, those that <c>swim merges</c> tells of: both were taken for the task's success somewhere.</param>
/// <param name="FalselyTold">Workflows of which it tells more runs of the effect than reached the sink. Must be 0.</param>
/// <param name="MergesDisagreeing">Workflows of which two nodes tell different merges, or one of them none. Must be 0.</param>
/// <param name="OverlappingRuns">Runs of the effect that began while another run of the same task was still alive. Must be 0 where a majority decides.</param>
/// <param name="DetectMs">From the fault until every healthy node saw it; -1 where the scenario has no such moment.</param>
/// <param name="ConvergeMs">From the end of the faults until all of the above held on every node; -1 if it never did.</param>
/// <param name="SubmitP99Ms">Of the acked submissions, faults included.</param>
internal sealed record Scores(
    int Submitted, int Acked, int Refused, int Lost, int Poisoned, int WrongOutput, int Disagreeing, int ManyIds, int DoubleEffects,
    int MissingEffects, int RepeatedRuns, int StaleRejected, int ToldRuns, int FalselyTold, int MergesDisagreeing, int OverlappingRuns,
    long DetectMs, long ConvergeMs, long SubmitP99Ms)
{
    /// <summary>The acked workflows by their <see cref="Kind"/>.</summary>
    public Dictionary<string, int> Kinds { get; init; } = [];

    /// <summary>Null unless the load was mixed.</summary>
    public TickVerdict? Schedule { get; init; }

    /// <summary>Of memory and disk; null but for a soak.</summary>
    public Dictionary<string, Growth>? Growth { get; init; }

    /// <summary>By the name of the story; null but for a soak.</summary>
    public Dictionary<string, StoryVerdict>? Stories { get; init; }

    /// <summary>What lies on the disks of the owners in the end; null until it was compared.</summary>
    public OwnersVerdict? Owners { get; init; }
}

[JsonSerializable(typeof(Scorecard))]
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
internal sealed partial class ScorecardJson : JsonSerializerContext;
