using Swim.Core.Workflows;

namespace Swim.Simulation.Experiments;

/// <summary>Five nodes run healthy workflows, and calls of a pool of agents that hangs for two minutes. Both use the same slots.</summary>
/// <param name="Attempts">Calls of the pool while it hung.</param>
/// <param name="OthersP95">Of the healthy workflows, until the pool's backlog is done.</param>
/// <param name="AgentsFailed">Workflows of the pool that did not succeed.</param>
internal sealed record FailingPool(int Attempts, TimeSpan OthersP95, int AgentsFailed)
{
    private const int Nodes = 5, Slots = 4, Agents = 120, Others = 1_000;
    private const string Retries = """ "timeout_ms":2000,"retry":{"max_attempts":10,"backoff_ms":1000,"policy":"fixed"} """;
    private static readonly TimeSpan Outage = TimeSpan.FromMinutes(2), Length = TimeSpan.FromMinutes(5);

    public static FailingPool Run(ulong seed, bool hangs, bool hasBreaker)
    {
        var attempts = 0;
        ToolOutcome Serve(Trial trial, int node, string name)
        {
            if (name != "agent" || !hangs || trial.Now >= Outage) return Trial.Success(TimeSpan.FromMilliseconds(100));
            attempts++;
            return Trial.Success(TimeSpan.FromHours(1));
        }

        var trial = new Trial(seed, Nodes, Slots, Serve);
        var breaker = hasBreaker ? """{"category":"agent"}""" : "false";
        var agents = trial.Arrive(Trial.Document("agent", 1, $"{Retries},\"circuit_breaker\":{breaker}"), Agents, Outage);
        var others = trial.Arrive(Trial.Document("other", 1, Retries), Others, Length);
        trial.RunUntil(Length + TimeSpan.FromSeconds(10));
        var p95 = others.Select(static run => run.Took ?? TimeSpan.MaxValue).Order().ElementAt(Others * 95 / 100);
        return new FailingPool(attempts, p95, agents.Count(static run => run.Took is null));
    }
}
