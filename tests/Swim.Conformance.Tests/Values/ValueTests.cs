using Swim.Conformance.Tests.Markers;

namespace Swim.Conformance.Tests.Values;

/// <summary>
/// Sends each value of one table between every pair of languages, as an argument and as a result. The receiver compares it with its own
/// sample, so two conversions that are wrong can't cancel each other out.
/// </summary>
[Collection(nameof(MarkerTests)), Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class ValueTests(ValueCluster cluster, ITestOutputHelper output) : IClassFixture<ValueCluster>
{
    private const string CSharp = "csharp", TypeScript = "typescript", Python = "python", Pydantic = "pydantic";
    private const string Equal = "equal", NotSent = "NOT_SENT", InvalidResult = "INVALID_RESULT";

    // Nothing would convert a string back for a TypeScript handler, so the TypeScript client doesn't send it one in place of the value.
    private static readonly Deviation WouldStayAString = new(TypeScript, TypeScript, NotSent, Equal);

    // C# and Python write NaN and the infinities as strings, which TypeScript wouldn't convert back.
    private static readonly Deviation NotInJson = new(TypeScript, null, NotSent, InvalidResult);

    private static readonly Row[] Table =
    [
        new("text"), // Quotes, a backslash, an emoji and $INPUT
        new("surrogate", new Deviation(null, null, NotSent, InvalidResult)), // Half of a surrogate pair
        new("flag"), // false
        new("integer"), // -42
        new("int64"), // 2^63 - 1
        new("huge"), // -(10^30 + 1)
        new("real"), // The double 0.1 + 0.2
        new("round"), // The double 1e16, which only TypeScript writes like an integer
        new("large"), // The double 1.2345678901234567e19, which is a bigint in TypeScript
        new("whole"), // 3, which is the float 3.0 in Python and an integer elsewhere
        new("tiny"), // The double 1.5e-200
        new("extreme"), // The largest double
        new("least"), // The smallest positive double
        new("infinity", NotInJson, InTypeScript(null, "-Infinity")),
        new("nan", NotInJson, InTypeScript(null, "NaN")),
        new("price"), // The decimal 19.99
        // The decimal 10.50 with its scale. TypeScript can send that, but reads it as a number.
        new("scaled", new Deviation(null, TypeScript, "the value 10.5", "the value 10.5")),
        new("prorated"), // The decimal 10.962258064516129032258064516
        new("binary", WouldStayAString), // Bytes that aren't UTF-8
        new("instant", WouldStayAString), // 2027-01-09T13:45:30.25+02:00
        new("day"), // 2027-01-09
        new("clock"), // 13:45:30
        new("duration"), // 1 day, 2 hours, 3 minutes and 4 seconds
        new("uuid"),
        new("color"), // An enum with string values in Python and TypeScript
        // An enum whose members are numbered from 0 in C#, and from 1 in Python. C# and TypeScript spell the name "Normal".
        new("urgency", InTypeScript(Python, "NORMAL"), InTypeScript(Pydantic, "NORMAL")),
        new("payment"), // The second alternative of a union, which has all members of the first
        new("order"), // Records in a list in a record, with a decimal, an enum and a null
        new("stock"), // A dictionary with integer keys
        new("ranking"), // A dictionary whose keys aren't sorted, with its order
    ];

    private static readonly (string Pool, Language Language)[] Pools =
        [(CSharp, Language.CSharp), (TypeScript, Language.TypeScript), (Python, Language.Python), (Pydantic, Language.Python)];

    [AllLanguagesFact]
    public Task A_value_arrives_equal_or_is_rejected() => CheckAsync(withPydantic: false);

    [AllLanguagesFact(NeedsPydantic = true)]
    public Task A_value_in_a_Pydantic_model_arrives_equal_or_is_rejected() => CheckAsync(withPydantic: true);

    private static Deviation InTypeScript(string? sender, string text) =>
        new(sender, TypeScript, $"the value '{text}'", $"the value '{text}'");

    private static async Task<List<string>> FindFaultsAsync(TestProgram caller, IEnumerable<(string From, string To)> pairs)
    {
        var faults = new List<string>();
        foreach (var (from, to) in pairs)
        {
            var replies = await caller.RunAsync(new { from, to, names = Table.Select(static row => row.Name) });
            foreach (var (index, row) in Table.Index())
            {
                var reply = replies[index]!;
                Check($"argument from {from} to {to}", row.DeviationOf(from, to)?.Argument, (string?)reply["argument"]);
                Check($"result from {to} to {from}", row.DeviationOf(to, from)?.Result, (string?)reply["result"]);

                void Check(string cell, string? deviation, string? outcome)
                {
                    if (outcome != (deviation ?? Equal)) faults.Add($"{row.Name}, {cell}: expected {deviation ?? Equal}, got {outcome}");
                }
            }
        }

        return faults;
    }

    private async Task CheckAsync(bool withPydantic)
    {
        var programs = await cluster.StartAsync();
        var pairsByCaller =
            from caller in Pools
            from receiver in Pools
            where (caller.Pool == Pydantic || receiver.Pool == Pydantic) == withPydantic
            group (caller.Pool, receiver.Pool) by caller.Language;
        try
        {
            var faults = (await Task.WhenAll(pairsByCaller.Select(pairs => FindFaultsAsync(programs[pairs.Key], pairs))))
                .SelectMany(static list => list).Order(StringComparer.Ordinal).ToList();
            Assert.True(faults.Count == 0, string.Join('\n', faults));
        }
        finally
        {
            output.WriteLine(cluster.Logs);
        }
    }

    /// <summary>A member of the programs' record. It must arrive equal in every cell that no deviation names.</summary>
    private sealed record Row(string Name, params Deviation[] Deviations)
    {
        public Deviation? DeviationOf(string sender, string receiver) => Array.Find(
            Deviations, deviation => (deviation.Sender ?? sender) == sender && (deviation.Receiver ?? receiver) == receiver);
    }

    /// <summary>The outcomes of a value as an argument and as a result. A null pool stands for every pool.</summary>
    private sealed record Deviation(string? Sender, string? Receiver, string Argument, string Result);
}
