using Swim.Client.Jobs;
using Xunit;

namespace Swim.Client.Tests.Values;

/// <summary>An error about an argument names the member at fault, and says how to correct it.</summary>
public sealed class ArgumentErrorTests
{
    [Fact]
    public async Task A_computed_property_that_throws_is_named()
    {
        using var rig = new ValueRig(static swim => swim.AddTasks<Reports>());
        var empty = new Samples([]);

        var error = await Assert.ThrowsAsync<ArgumentException>(() => rig.Client.EnqueueAsync<Reports>(reports => reports.Count(empty)));

        Assert.Matches(@"'samples' .*Samples\.Mean threw InvalidOperationException.*\[JsonIgnore\]", error.Message);
        Assert.IsType<InvalidOperationException>(error.InnerException);
    }

    [Fact]
    public async Task A_renamed_required_member_is_explained()
    {
        using var rig = new ValueRig(static swim => swim.AddTask("a:b", static (Invoice invoice) => invoice.Id + invoice.Amount));

        var renamed = (await rig.RunAsync("a:b", """{"id":1,"total":5}""")).Failure;
        var missing = (await rig.RunAsync("a:b", """{"id":1}""")).Failure;

        Assert.Equal("INVALID_ARGUMENT", renamed.Code);
        Assert.Matches(@"Invoice\.total', while 'amount' gets no value.*\[JsonPropertyName\]", renamed.Message);
        Assert.EndsWith("'amount' is missing. It takes id (Int32), amount (Int32).", missing.Message, StringComparison.Ordinal);
    }

    internal sealed record Samples(List<double> Values)
    {
        public double Mean => Values.Average();
    }

    internal sealed class Reports
    {
        [SwimTask("reports:count")]
        public int Count(Samples samples) => samples.Values.Count;
    }

    private sealed record Invoice(int Id, int Amount);
}
