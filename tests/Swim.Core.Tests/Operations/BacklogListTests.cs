using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>Lists and searches of waiting jobs, and the shortcuts that keep them cheap.</summary>
public sealed class BacklogListTests
{
    private static readonly ListCommand Scheduled =
        new("default", ListPlace.Start, 1_000, 0, "", "", BucketSet.All()) { Activities = 1 << (int)RunActivity.Scheduled };

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Slow")]
    public void A_list_by_due_time_has_the_earliest_jobs_of_all_owners_and_steps(int nodes)
    {
        var cluster = new KernelCluster(nodes, adjust: static (_, usual) => usual with { WorkflowsPerStep = 1 });
        for (var job = 0; job < 150; job++)
        {
            var wait = $$"""{"id":"delay","wait_for":{"time":"2024-01-{{10 + (job * 7 % 19)}}T00:00:00Z"} }""";
            var document = $$"""{"tasks":[{{wait}},{"id":"swim-job","depends_on":["delay"],"tool":"no:one"}]}""";
            Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(document, $"job-{job}")));
        }

        cluster.RunFor(2_000);
        var all = Assert.IsType<Listed>(cluster.Ask(1, Scheduled)).Workflows;
        var earliest = Assert.IsType<Listed>(cluster.Ask(1, Scheduled with { Limit = 20, IsByDueTime = true })).Workflows;

        Assert.Equal(150, all.Count);
        Assert.Equal(
            all.Reverse().OrderBy(static row => row.Brief!.DueUnixMs).Take(20).Select(static row => row.Place),
            earliest.Select(static row => row.Place));
    }

    [Theory]
    [InlineData("""{"a":null,"to":"Ada.L@example.com","n":-1.5e3,"o":{"x":[1,null],"y":null}}""")]
    [InlineData("""{"text":"line\none\t\"two\" a\/b c\\d"}""")]
    [InlineData("""{"name":"J\u00fcrgen \u0041da"}""")]
    [InlineData("""{"swim-call":"7,\n'Jürgen'","swim-due":"2030","n":7}""")]
    [InlineData("""{"long":"abcdefghijklmnopqrstuvwxyz0123456789abcdefghijklmnopqrstuvwxyz","n":7}""")]
    public void The_check_of_stored_bytes_rules_out_no_part_of_the_searched_text(string json)
    {
        var input = Encoding.UTF8.GetBytes(json);
        var summary = InputSummary.Of(input);
        var parts =
            from shown in SearchableValues.Of(input, [], summary).Split('\0').Append(summary)
            from start in Enumerable.Range(0, shown.Length)
            from length in Enumerable.Range(1, Math.Min(8, shown.Length - start))
            select shown.Substring(start, length).ToUpperInvariant();

        Assert.All(parts, part => Assert.True(new TextMatcher(part).MayBeInJson(input)));
        Assert.Equal(json.Contains(@"\u", StringComparison.Ordinal), new TextMatcher("nobody@example.com").MayBeInJson(input));
    }
}
