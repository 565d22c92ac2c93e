namespace Swim.Application.Tests.Jobs;

/// <summary>A node reads a document once. What it says of a submission must not depend on whether it has.</summary>
public sealed class KnownDocumentTests
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: '$INPUT.order.id' } }]";
    private const string Loop = "tasks: [{ id: a, foreach: '$INPUT.items', tool: 'builtin:echo', arguments: { value: '$ITEM' } }]";

    private const string HandedOn = """
        tasks:
          - { id: a, tool: 'builtin:echo', arguments: { value: '$INPUT' } }
          - { id: b, tool: 'builtin:echo', arguments: { value: '$OUTPUT[a].id' } }
        """;

    [Theory]
    [InlineData(Echo, """{"order":{"id":1}}""", """{"order":{"number":1}}""")]
    [InlineData(Echo, """{"order":{"id":1}}""", "")]
    [InlineData(Loop, """{"items":[1]}""", """{"items":"one"}""")]
    [InlineData(HandedOn, """{"id":1}""", """{"number":1}""")]
    public async Task An_input_that_does_not_fit_is_refused_after_one_that_did(string document, string good, string bad)
    {
        await using var cluster = Clusters.Mailing(out _);
        var unread = await Assert.ThrowsAsync<SwimException>(() => SubmitAsync(bad));

        await SubmitAsync(good);
        var read = await Assert.ThrowsAsync<SwimException>(() => SubmitAsync(bad));

        Assert.Equal(unread.Message, read.Message);

        Task SubmitAsync(string input) => cluster.Client.SubmitAsync(new() { Document = document, InputJson = input });
    }

    [Fact]
    public async Task Labels_and_included_documents_are_those_of_each_submission()
    {
        await using var cluster = Clusters.Mailing(out _);
        const string Outer = "{ tasks: [{ id: a, run: inner.yaml }], output: '$OUTPUT[a]' }";
        var ends = new List<V1.Workflow>();

        foreach (var (value, label) in new[] { (1, "one"), (1, null), (2, "two") })
        {
            var inner = $"{{ tasks: [{{ id: b, tool: 'builtin:echo', arguments: {{ value: {value} }} }}], output: '$OUTPUT[b]' }}";
            var request = new V1.SubmitWorkflowRequest { Document = Outer, Documents = { ["inner.yaml"] = inner } };
            if (label is not null) request.Labels["order"] = label;
            ends.Add(await cluster.Client.RunAsync(request));
        }

        Assert.Equal(["1", "1", "2"], ends.Select(static end => end.OutputJson));
        Assert.Equal(["one", null, "two"], ends.Select(static end => end.Labels.GetValueOrDefault("order")));
    }

    [Fact]
    public async Task A_warning_about_an_input_is_given_for_that_input_alone()
    {
        await using var cluster = Clusters.Mailing(out _);
        const string Wait = "tasks: [{ id: a, wait_for: { time: '$INPUT.at' } }]";
        var counts = new List<int>();

        foreach (var at in new[] { "2031-01-01T00:00:00Z", "soon", "2032-01-01T00:00:00Z" })
            counts.Add((await cluster.Client.StartAsync(Wait, new { at })).Warnings.Count);

        Assert.Equal([0, 1, 0], counts);
    }
}
