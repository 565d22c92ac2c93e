using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Xunit;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class PlanTests(TwoNodes nodes)
{
    private readonly string _file = nodes.Save("plan.yaml", """
        name: prints
        timeout: 2 hours
        defaults: { rate: 5/s }
        tasks:
          - { id: gate, wait_for: { event: go }, when: $INPUT.asks }
          - id: each
            foreach: ${{ range(3) }}
            max_concurrency: 2
            depends_on: [gate]
            run_if: none_failed
            tool: shell:exec
            arguments: { argv: [lp, $ITEM, "$SECRET[pin]"] }
        finally:
          - { id: end, tool: "mail:send", when: "$STATE[each] == 'FAILED'", rate: [] }
        """);

    [Fact]
    public async Task A_plan_shows_the_compiled_tasks_and_who_can_run_them() => Assert.Equal("""
        prints
        timeout: 2h
        tasks:
          gate  flow:wait
            when: $INPUT.asks
            event: go
          each  flow:run
            depends_on: gate
            run_if: none_failed
            foreach: ${{ range(3) }}
            max_concurrency: 2
            tasks:
              each  shell:exec
                arguments: {"argv":["lp","$ITEM","$SECRET[pin]"]}
                rate: [{"key":"shell:exec","max":"5/1s"}]
                timeout_ms: 30000
                runs_on: files, variables (slots: 16)
        finally:
          end  mail:send
            after_end_of: each
            when: $STATE[each] == 'FAILED'
            runs_on: no node is available; the task needs a worker for mail:send

        """, await nodes.PrintAsync("plan", _file));

    [Theory]
    [InlineData("builtin:echo", "variables", "[\"variables\"]", 0)]
    [InlineData("builtin:echo", "files, variables", "[]", 0)]
    [InlineData("vault:use", "", "[\"files\"]", 1)]
    [InlineData("vault:use", "files", "[]", 0)]
    [InlineData("vault:other", "", "[]", 0)]
    public async Task Tool_and_capabilities_choose_nodes_and_workers(string tool, string needs, string names, int workers)
    {
        var file = nodes.Save("one.yaml", $"tasks: [{{ id: t, tool: '{tool}', capabilities: [{needs}], arguments: {{ value: 1 }} }}]");
        var found = JsonNode.Parse(await nodes.PrintAsync("plan", file, "-o", "json"))!["workflow"]!["tasks"]![0]!["runs_on"]!;
        Assert.Equal((names, workers), (found["nodes"]!.ToJsonString(), found["workers"]!.AsArray().Count));
    }

    [Fact]
    public async Task Without_a_cluster_the_plan_is_shown_with_a_note()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var (code, printed, error) = await TwoNodes.SwimAtAsync($"{closed.LocalEndPoint}", "plan", _file);
        Assert.Equal((0, true, false), (code, printed.Contains("each  shell:exec"), printed.Contains("runs_on")));
        Assert.Contains("Cannot determine which nodes could run", error);
    }

    [Fact]
    public async Task Its_graph_has_children_inside_and_clean_up_last() => Assert.Equal("""
        prints  timeout: 2h
        STEP, TASK   AFTER  WHAT
        1 gate              flow:wait; when: $INPUT.asks; event: go
        2 each       gate   flow:run; run_if: none_failed; foreach: ${{ range(3) }}; max_concurrency: 2
        | 1 each            shell:exec
        3 (finally)  each
        | 1 end      each   mail:send; when: $STATE[each] == 'FAILED'

        """, await nodes.PrintAsync("graph", _file));
}
