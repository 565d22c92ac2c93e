using System.Text.Json;
using Json.Schema;
using Swim.Node.Schemas;
using Xunit;

namespace Swim.Node.Tests.Pools;

/// <summary>
/// Our check of a submission may pass what is wrong, but must never refuse what JsonSchema.Net accepts. Our check of an attempt must agree
/// with the library.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class SchemaVerdictTests
{
    private const int Schemas = 500, ValuesOfEach = 20;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void What_we_refuse_the_library_refuses_too(bool isDraft7)
    {
        var dialect = isDraft7 ? Dialect.Draft07 : Dialect.Draft202012;
        var (refused, valid, wrong) = (0, 0, new List<string>());
        for (var seed = 0; seed < Schemas; seed++)
        {
            var random = new RandomSchemas(seed, isDraft7);
            var schema = random.Schema().ToJsonString();
            var ours = new ArgumentSchema(schema, static () => true);
            var theirs = JsonSchema.FromText(schema, new BuildOptions { Dialect = dialect, SchemaRegistry = new() });
            foreach (var value in Enumerable.Range(0, ValuesOfEach).Select(_ => random.Value()))
            {
                var fault = ours.Check(value).FirstOrDefault();
                var isValid = theirs.Evaluate(JsonSerializer.SerializeToElement(value)).IsValid;
                if (fault is not null) refused++;
                if (isValid) valid++;
                if (fault is not null && isValid) wrong.Add($"seed {seed}: {fault.Message} {value?.ToJsonString()} fits {schema}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong.OrderBy(static one => one.Length).Take(10)));
        // Both verdicts are frequent, or the draws would show nothing.
        Assert.All([refused, valid], static count => Assert.InRange(count, Schemas * ValuesOfEach / 5, Schemas * ValuesOfEach));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void An_attempt_gets_the_verdict_of_the_library(bool isDraft7)
    {
        var dialect = isDraft7 ? Dialect.Draft07 : Dialect.Draft202012;
        var (compared, wrong) = (0, new List<string>());
        for (var seed = 0; seed < Schemas * 2; seed++)
        {
            var random = new RandomSchemas(seed, isDraft7);
            var schema = random.Schema().ToJsonString();
            var ours = new ArgumentSchema(schema, static () => true);
            if (SchemaSupport.FindFault(ours.Root) is not null) continue;
            var theirs = JsonSchema.FromText(schema, new BuildOptions { Dialect = dialect, SchemaRegistry = new() });
            foreach (var value in Enumerable.Range(0, ValuesOfEach).Select(_ => random.Value()))
            {
                // The library applies .NET's rules to line feeds and to text outside ASCII, both of which JSON escapes here.
                var json = JsonSerializer.SerializeToElement(value);
                if (json.GetRawText().Contains('\\', StringComparison.Ordinal)) continue;
                compared++;
                if (ours.CheckResolved(value).Any() == theirs.Evaluate(json).IsValid) wrong.Add($"seed {seed}: {json} and {schema}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong.OrderBy(static one => one.Length).Take(10)));
        Assert.InRange(compared, Schemas, int.MaxValue);
    }
}
