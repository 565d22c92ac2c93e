using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Runs;

/// <summary>A label raises the language level of a document. That changes neither how it runs nor what is said of it.</summary>
public sealed class OneEngineTests
{
    private const int Tasks = 7;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 25)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_label_changes_nothing(int seed)
    {
        var document = Draw(new Prng((ulong)seed));
        var isCancelled = seed % 5 == 0;
        var plain = Run(document, isCancelled);
        document["labels"] = new JsonObject { ["team"] = "billing" };

        Assert.Equal(plain, Run(document, isCancelled));
    }

    private static JsonObject Draw(Prng prng) => new()
    {
        ["tasks"] = new JsonArray([.. Enumerable.Range(0, Tasks).Select(task => DrawTask(prng, task))]),
        ["output"] = $"$OUTPUT[t{prng.Next(Tasks)}]",
    };

    // A path into a result of which the reader knows nothing may fail at run time.
    private static JsonObject DrawTask(Prng prng, int task)
    {
        var earlier = Enumerable.Range(0, task).Where(_ => prng.Chance(300)).Select(static other => $"t{other}").ToList();
        var value = task == 0 ? "$INPUT" : $"$OUTPUT[t{prng.Next(task)}]{(prng.Chance(150) ? ".missing" : "")}";
        return new JsonObject
        {
            ["id"] = $"t{task}",
            ["tool"] = "builtin:echo",
            ["arguments"] = new JsonObject { ["value"] = value },
            ["depends_on"] = new JsonArray([.. earlier.Select(static id => JsonValue.Create(id))]),
        };
    }

    private static List<string> Run(JsonObject document, bool isCancelled)
    {
        var cluster = new KernelCluster(1);
        var submit = KernelCluster.Submission(document.ToJsonString(), "key") with { Input = """{"n":1}"""u8.ToArray() };
        if (isCancelled) cluster.SetDraining(1, true);
        Assert.IsType<Submitted>(cluster.Ask(1, submit));
        if (isCancelled) Assert.IsType<CancelAccepted>(cluster.Ask(1, new CancelCommand("default", submit.Id)));
        var view = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", submit.Id, TimeSpan.FromSeconds(5)))).View;
        var history = Assert.IsType<HistoryShown>(cluster.Ask(1, new HistoryCommand("default", submit.Id, default, 1_000)));
        Assert.True(view.State.IsTerminal());
        return
        [
            $"{view.State} {Encoding.UTF8.GetString(view.Output.Span)} {view.Facts?.OutputError}",
            .. view.Tasks.Select(static task => $"{task.Id} {task.State} {Encoding.UTF8.GetString(task.Output.Span)} {task.Failure}"),
            .. view.Tasks.Where(static task => task.State == TaskState.Skipped).Select(task => Explain(task.Id)),
            .. history.Entries.Select(static entry => $"{entry.Kind} {entry.Task}").Order(StringComparer.Ordinal),
        ];

        string Explain(string task) =>
            Assert.IsType<Explained>(cluster.Ask(1, new ExplainCommand("default", submit.Id, task))).Tasks[0].Text;
    }
}
