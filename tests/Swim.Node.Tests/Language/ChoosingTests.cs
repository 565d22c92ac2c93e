using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>How commands choose workflows and tasks.</summary>
[Collection(nameof(TwoNodes))]
public sealed class ChoosingTests(TwoNodes nodes)
{
    private const string Nested = """
        tasks:
        - id: outer
          foreach: [a, b]
          tasks:
          - { id: o, tool: "builtin:echo", arguments: { value: $ITEM } }
          - { id: inner, foreach: [1, 2], tool: "builtin:echo", arguments: { value: "is-$OUTPUT[o]$ITEM" } }
        - { id: g, tasks: [{ id: x, tool: "builtin:echo", arguments: { value: is-near } }] }
        - id: h
          tasks:
          - { id: g, tasks: [{ id: x, tool: "builtin:echo", arguments: { value: is-far } }] }
          - { id: alone, tool: "builtin:echo", arguments: { value: is-alone } }
        - { id: soft, foreach: [1, x], complete: { tolerate: 1 }, tool: "builtin:sum", arguments: { values: [$ITEM] } }
        """;

    [Theory]
    [InlineData("bulk delete --name  --yes", "--name is empty")]
    [InlineData("bulk delete --yes --id ", "--id is empty")]
    [InlineData("bulk delete --yes --error ", "--error is empty")]
    [InlineData("bulk delete --yes --namespace ", "--namespace is empty")]
    [InlineData("bulk delete --yes --state ,", "--state is empty")]
    [InlineData("list --since 1h --until 1d", "swap them")]
    [InlineData("list --due-since 1d --due-until 1h", "--due-since 1d is later than --due-until 1h")]
    [InlineData("list --finished-since lately", "--finished-since 'lately' is not a time")]
    [InlineData("bulk delete --yes --finished-until ", "--finished-until is empty")]
    [InlineData("bulk delete --confirm yes", "not a confirmation code")]
    [InlineData("erase --yes --header customer=", "needs NAME=VALUE")]
    [InlineData("bulk delete --yes --header ", "--header is empty")]
    [InlineData("list --state paused", "use --paused")]
    [InlineData("list --label v:1.10", "needs NAME=VALUE")]
    [InlineData("submit FILE --label a=1,b=2", "repeat --label")]
    public async Task An_option_that_would_be_misread_is_refused(string line, string says)
    {
        var (code, _, error) = await nodes.SwimAsync(line.Replace("FILE", nodes.Save("nested.yaml", Nested)).Split(' '));
        Assert.Contains(says, error);
        Assert.Equal(2, code);
    }

    [Theory]
    [InlineData("42")]
    [InlineData("a \"quoted\" value, with = and é")]
    [InlineData("long", 100)]
    public async Task A_header_is_matched_exactly(string part, int repeats = 1)
    {
        var file = nodes.Save("header.yaml", "tasks: [{ id: v, tool: 'builtin:echo', arguments: { value: 1 } }]");
        var header = $"customer={string.Concat(Enumerable.Repeat(part, repeats))}";
        var filler = Enumerable.Range(0, 10).SelectMany(static number => new[] { "--header", $"a{number}={new string('x', 250)}" });
        var id = (await nodes.PrintAsync(["submit", file, "--header", header, .. filler])).Trim();
        await nodes.PrintAsync("get", id, "--wait");
        foreach (var other in new[] { $"{header}1", $"old-{header}", header.Replace("customer", "Customer") })
            await nodes.PrintAsync("submit", file, "--wait", "--header", other);

        var preview = await nodes.PrintAsync("bulk", "delete", "--header", header);

        Assert.Contains("To delete these 1,", preview);
        Assert.Contains(id, preview);
        Assert.Contains("To erase these 1,", await nodes.PrintAsync("erase", "--header", header));
        Assert.Equal(2, (await nodes.PrintAsync("list", "--header", header)).Trim().Split('\n').Length);
    }

    [Fact]
    public async Task A_label_may_have_commas_and_a_slip_gets_a_warning()
    {
        var file = nodes.Save("slip.yaml", "tasks: [{ id: v, foreach: [3.10], tool: 'builtin:echo', arguments: { value: $ITEM } }]");
        Assert.Contains("warning: Task 'v': 3.10", await nodes.PrintAsync("validate", file));
        Assert.Contains("warning: Task 'v': 3.10", (await nodes.SwimAsync("submit", file, "--wait", "--label", "to=a,b")).Error);
        Assert.Contains("To delete these 1,", await nodes.PrintAsync("bulk", "delete", "--label", "to=a,b"));
    }

    [Theory]
    [InlineData("outer/inner.1/inner.1", "is-b2")]
    [InlineData("inner.0/inner.1", "is-a2")]
    [InlineData("g/x", "is-near")]
    [InlineData("alone", "is-alone")]
    public async Task A_task_of_a_child_is_found_by_its_path(string path, string output)
    {
        var id = (await nodes.RunAsync(Nested)).WorkflowId;
        Assert.Contains(output, await nodes.PrintAsync("get", id, "--task", path));
        Assert.Contains(output, await nodes.PrintAsync("logs", id, path));
        Assert.Contains($"{path.Split('/')[^1]}  SUCCEEDED", await nodes.PrintAsync("explain", id, path));
        Assert.Contains(path, await nodes.PrintAsync("retry", id, "--dry-run", "--task", path));
    }

    [Theory]
    [InlineData("nope", "no task 'nope'")]
    [InlineData("inner", "outer/inner.0, outer/inner.1, outer/inner.0/inner.0")]
    public async Task Each_command_says_why_it_has_no_task(string path, string says)
    {
        var id = (await nodes.RunAsync(Nested)).WorkflowId;
        foreach (var line in new[] { $"get {id} --task", $"retry {id} --task", $"logs {id}", $"explain {id}", $"history {id}" })
            Assert.Contains(says, (await nodes.SwimAsync([.. line.Split(' '), path])).Error);
    }

    [Fact]
    public async Task A_retry_says_how_to_reach_tolerated_failures()
    {
        var id = (await nodes.RunAsync(Nested)).WorkflowId;
        Assert.Contains("--task soft", (await nodes.SwimAsync("retry", id)).Error);
        Assert.Contains("1 task\n  soft/soft.1", await nodes.PrintAsync("retry", id, "--dry-run", "--task", "soft"));
    }
}
