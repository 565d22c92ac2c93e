using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

/// <summary>What people bring from other engines.</summary>
[Collection(nameof(TwoNodes))]
public sealed class PatternTests(TwoNodes nodes)
{
    [Fact]
    [Trait("Needs", "Linux")]
    public async Task Tasks_follow_either_of_two_or_any_end_or_a_failure()
    {
        var run = await nodes.RunAsync("""
            tasks:
              - { id: mail, tool: "shell:exec", arguments: { argv: ["true"] } }
              - { id: fax, tool: "shell:exec", arguments: { argv: ["false"] } }
              - { id: told, depends_on: [mail, fax], run_if: any_succeeded, wait_for: { delay: 0s } }
              - { id: noted, depends_on: [mail], when: "$STATE[fax] in ['SUCCEEDED', 'FAILED']", wait_for: { delay: 0s } }
              - { id: both, depends_on: [mail, fax], wait_for: { delay: 0s } }
            on_failure: [{ id: alarm, tool: "builtin:echo", arguments: { value: $ERROR.task $ERROR.code } }]
            """);
        Assert.Equal(("mail told noted alarm", "\"fax SHELL_EXIT\""), (Succeeded(run), run.Tasks[^1].OutputJson));
    }

    [Theory]
    [InlineData("[]", "[]")]
    [InlineData("""["two words", "é", "é"]""", "[9,2,2]")]
    [Trait("Needs", "Linux")]
    public async Task A_list_that_a_program_prints_becomes_files_that_later_tasks_read(string list, string sizes)
    {
        var run = await nodes.RunAsync("""
            tasks:
              - { id: names, tool: "shell:exec", output: json, arguments: { argv: [cat, $INPUT] } }
              - id: write
                foreach: $OUTPUT[names].json
                tool: shell:exec
                arguments: { argv: [tee, "${{ $INPUT }}-$INDEX"], stdin: $ITEM }
                output: ${{ $INPUT }}-$INDEX
              - { id: size, foreach: "$OUTPUT[write]", tool: "shell:exec", output: json, arguments: { argv: [stat, -c%s, $ITEM] } }
            output: ${{ $OUTPUT[size].map(one, one.json) }}
            """, $"\"{nodes.Save("names", list)}\"");
        Assert.Equal(sizes, run.OutputJson);
    }

    [Fact]
    [Trait("Needs", "Linux")]
    public async Task The_steps_of_each_combination_stay_on_one_node()
    {
        var run = await nodes.RunAsync("""
            tasks:
              - id: print
                matrix: { paper: [a3, a4, a5], sides: [1, 2] }
                input: $ITEM
                run:
                  placement: { affinity: "$INPUT.paper/$INPUT.sides", locality: node }
                  tasks:
                    - { id: set, tool: "builtin:echo", arguments: { value: 1 } }
                    - { id: press, tool: "builtin:sum", arguments: { values: ["$OUTPUT[set]"] } }
                    - { id: fold, tool: "shell:exec", arguments: { argv: [echo, "$OUTPUT[press]"] } }
            """);
        var jobs = (await nodes.Client.GetAsync(run.Tasks[0].ChildId)).Tasks;
        Assert.Equal((WorkflowState.Succeeded, 6), (run.State, jobs.Count));
        foreach (var job in jobs) Assert.Single((await nodes.Client.GetAsync(job.ChildId)).Tasks.DistinctBy(static task => task.Executor));
    }

    [Theory]
    [InlineData(0, WorkflowState.Succeeded, "")]
    [InlineData(2, WorkflowState.Succeeded, "open van bill")]
    [InlineData(9, WorkflowState.Succeeded, "open truck bill")]
    [InlineData(99, WorkflowState.Partial, "open")]
    public async Task A_switch_takes_one_branch_or_ends_early(int crates, WorkflowState state, string ran)
    {
        var run = await nodes.RunAsync("""
            tasks:
              - { id: open, when: $INPUT > 0, tool: "builtin:echo", arguments: { value: $INPUT } }
              - { id: refuse, when: "$OUTPUT[open] >= 50", tool: "flow:fail", arguments: { message: too many } }
              - id: van
                when: $OUTPUT[open] < 5
                tasks: [{ id: trip, tool: "builtin:echo", arguments: { value: "${{ $RUN.round }}" } }]
                until: $OUTPUT[van].trip == $INPUT
                every: 1ms
              - { id: truck, when: "$OUTPUT[open] >= 5 && $INPUT < 50", run: { tasks: [{ id: drive, wait_for: { delay: 1ms } }] } }
              - { id: bill, depends_on: [van, truck], run_if: any_succeeded, tool: "builtin:echo", arguments: { value: 1 } }
            """, $"{crates}");
        Assert.Equal((state, ran), (run.State, Succeeded(run)));
    }

    [Fact]
    [Trait("Needs", "Linux")]
    public async Task The_ci_sample_releases_nothing_from_another_branch()
    {
        var run = await nodes.RunAsync(Checkout.Read("samples/control-flow/ci.yaml"), """{"branch": "topic"}""");
        Assert.Equal((WorkflowState.Succeeded, "check"), (run.State, Succeeded(run)));
    }

    private static string Succeeded(Workflow run) =>
        string.Join(' ', run.Tasks.Where(static task => task.State == TaskState.Succeeded).Select(static task => task.Id));
}
