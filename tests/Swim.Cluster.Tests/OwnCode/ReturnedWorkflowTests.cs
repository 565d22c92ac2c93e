using Swim.Client;
using Swim.Client.Flows;
using Xunit;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>The way of a returned workflow from a worker to its node.</summary>
public sealed class ReturnedWorkflowTests
{
    private const string Sum = "tasks: [{ id: a, tool: 'builtin:sum', arguments: { values: [1, $INPUT.count] } }]\noutput: $OUTPUT[a]";

    private static readonly (object Returned, string End)[] Cases =
    [
        (TaskResult.Workflow<int>("tasks: ["), "^INVALID_WORKFLOW .*not valid"),
        (TaskResult.Workflow<int>(""), "^INVALID_WORKFLOW "),
        (TaskResult.Workflow<int>(Sum), "^INVALID_WORKFLOW .*needs an input"),
        (TaskResult.Workflow<int>(TestApp.One("a:csae")), "^INVALID_WORKFLOW .*csae.*case"),
        (TaskResult.Workflow<int>(TestApp.One("shell:exec", "arguments: { argv: [x] }")), "^INVALID_WORKFLOW .*--allow-shell"),
        (TaskResult.Workflow(Flow.Step<int, int>("a:case"), 1), "^INVALID_WORKFLOW .*into a record"),
        (TaskResult.Workflow<int>(new string(' ', 9 << 20)), "^RESULT_TOO_LARGE "),
        (TaskResult.Workflow<int>(Sum, typeof(int)), "^INVALID_RESULT "),
        (new[] { TaskResult.Workflow<int>(Sum) }, "^INVALID_RESULT "),
        (TaskResult.Workflow<int>(Sum, new { Count = 41 }), "^42 $"),
        (TaskResult.Workflow<int>(TestApp.One("builtin:fail", "arguments: { message: sold out }")), "^CHILD_FAILED .*sold out"),
        (TaskResult.Workflow<int?>(TestApp.One("builtin:echo", "arguments: { value: 1 }")), "^null $"),
        (TaskResult.Of(5), "^5 $"),
    ];

    [Fact]
    [Trait("Speed", "Long")]
    public async Task What_a_worker_returns_is_checked_and_run_and_the_handler_is_not_tried_again()
    {
        var calls = new int[Cases.Length];
        await using var cluster = await TestCluster.StartAsync(1);
        await using var worker = await TestApp.WorkerAsync(swim => swim.AddTask("a:case", Answer, attempts: 3), cluster.Address(0));

        for (var at = 0; at < Cases.Length; at++)
        {
            var task = await worker.RunAsync("a:case", $"arguments: {{ at: {at} }}");
            Assert.Matches(Cases[at].End, $"{task.OutputJson}{task.Error?.Code} {task.Error?.Message}");
            Assert.Equal(1, calls[at]);
        }

        object Answer(Case which)
        {
            calls[which.At]++;
            return Cases[which.At].Returned;
        }
    }

    [Fact]
    public async Task A_child_gets_a_secret_only_by_a_name_that_the_submitted_document_has()
    {
        const string Named = "arguments: { key: '$SECRET[key]' }";
        var child = TestApp.One("a:length", Named) + "\noutput: $OUTPUT[t]";
        Environment.SetEnvironmentVariable("RETURNED_KEY", "open sesame");
        await using var app = await TestApp.NodeAsync(
            swim => swim.AddTask("a:length", static (Login login) => login.Key.Length)
                .AddTask("a:names", () => TaskResult.Workflow<int>(child))
                .AddTask("a:copies", (Login login) => TaskResult.Workflow<int>(child, login)),
            settings: "Swim:Node:Secrets=env:RETURNED_");

        Assert.Equal("11", (await app.RunAsync("a:names", Named)).OutputJson);
        Assert.Equal("INVALID_WORKFLOW", (await app.RunAsync("a:names")).Error.Code);
        Assert.Equal("SECRET_IN_OUTPUT", (await app.RunAsync("a:copies", Named)).Error.Code);
    }

    public sealed record Case(int At);

    public sealed record Login(string Key);
}
